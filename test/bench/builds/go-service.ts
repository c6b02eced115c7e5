import { type Project } from './project.ts';

const testFile = (name: string, expected: string) => `package main

import (
	"net/http/httptest"
	"strings"
	"testing"
)

func Test${name}(t *testing.T) {
	response := httptest.NewRecorder()
	quote(response, httptest.NewRequest("GET", "/quote", nil))
	if !strings.Contains(response.Body.String(), ${JSON.stringify(expected)}) {
		t.Fatalf("unexpected quote: %s", response.Body)
	}
}
`;

export const goService: Project = {
  title: 'Go service',
  description: 'A Go service uses `net/http`, `encoding/json` and one module.',
  files: {
    'go.mod': 'module example.com/quotes\n\ngo 1.21\n\nrequire github.com/google/uuid v1.6.0\n',
    'fees.go': 'package main\n\nconst FEE1 = 0\nconst FEE2 = 0\n',
    'main.go': `package main

import (
	"encoding/json"
	"log"
	"net/http"

	"github.com/google/uuid"
)

func quote(response http.ResponseWriter, _ *http.Request) {
	body := map[string]any{"id": uuid.NewString(), "fee1": FEE1, "fee2": FEE2}
	if err := json.NewEncoder(response).Encode(body); err != nil {
		log.Print(err)
	}
}

func main() {
	log.Fatal(http.ListenAndServe("127.0.0.1:8080", http.HandlerFunc(quote)))
}
`,
    'main_test.go': testFile('QuoteHasId', '"id":'),
  },
  prepare: 'go mod tidy',
  source: 'fees.go',
  test: (fee) => ({ path: `fee${fee}_test.go`, text: testFile(`Fee${fee}`, `"fee${fee}":5`) }),
  // Without the flag, Go would print the result of an earlier run.
  suite: 'go test -count=1 ./...',
  only: (fee) => `go test -count=1 -run TestFee${fee} ./...`,
};
