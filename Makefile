# WHOOSH. `make` alone prints what there is. Every target first makes sure of the installed packages
# (Node 26 among them); `.env` is read when it is there, and the environment wins over it.
# Paths are relative: the folder's name may contain spaces.

WITH := @sh packages/devkit/with-packages.sh
NODE := $(WITH) node
DEVKIT := $(NODE) packages/devkit/src
# With --checkout, the command keeps its data in .whoosh, and reads .env and the variables that the help texts name.
WHOOSH := $(NODE) packages/launcher/src/main.ts --checkout
MIGRATE := $(WHOOSH) migrate

.DEFAULT_GOAL := help
.PHONY: help run-dev demo down status logs reset test test-changed test-unit test-slow test-operations test-details test-on-gitea test-agents test-slow-model test-ollama test-ecosystems test-servers check dev ci ci-all build production pack page gen record-release migrate migrate-down \
	migrate-version migrate-force migrate-create raft-scenarios counts bench test-bench chaos soak backup restore test-swarm test-compose test-containers test-bare test-page test-install test-grow bench-idle-stack test-upgrade test-observability test-k8s docker docker-push stack-secrets stack-config stack-deploy stack-token stack-rm

help: ## Print this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## /{printf "  %-16s %s\n", $$1, $$2}' Makefile

run-dev: ## Start everything on this machine, send a Design Brief through it, stay until Ctrl-C
	$(WHOOSH) up

demo: ## The same without a terminal; ends when the brief is a verified program, or nothing moves any more (DEMO_DEADLINE_SECONDS=600 sets a fixed limit)
	$(WHOOSH) up --sample --once

down: ## Stop the dev run of another terminal
	$(WHOOSH) down

status: ## What runs, whether it can work, and where it is
	$(WHOOSH) ps

logs: ## Follow what the processes print (SERVICE=council, FOLLOW=false)
	$(WHOOSH) logs

reset: ## Forget the data of the dev run
	$(WHOOSH) reset

test: export AGENTS ?= pi
test: export TEST_SUITE = quick
test: ## Types, lint, format, layers; unit and tidy tests; the main tests of each service; a task, a project and one real coding agent
	$(DEVKIT)/check.ts checks unit tidy integration agents e2e

test-changed: export AGENTS ?= pi
test-changed: export TEST_SUITE ?= quick
test-changed: ## The part of `make test` that your change can affect (BASE=origin/main; TEST_SUITE=all adds the slow tests)
	$(DEVKIT)/check.ts --changed="$(or $(BASE),main)" checks unit tidy integration agents e2e $(if $(filter all,$(TEST_SUITE)),verifier)

test-unit: ## The unit tests alone, without any server
	$(DEVKIT)/check.ts unit

test-slow test-details: export TEST_SUITE = slow
test-slow: ## All other integration and end-to-end tests, with a few points of each crash matrix
	$(DEVKIT)/check.ts verifier integration e2e

test-operations: export TEST_SUITE = operations
test-operations: ## Deployments without Docker: `whoosh up`, backups, updates from stored releases, the packed libraries, hosts as in containers, pools, clusters of pulses, a pooler and traces
	$(DEVKIT)/check.ts integration e2e

test-details: ## The integration tests of test-slow alone (TESTS=services/monitor for some)
	$(DEVKIT)/check.ts integration

test-on-gitea: export TEST_FORGE = gitea
test-on-gitea: export TESTS ?= services/monitor
test-on-gitea: ## The monitor's tests with a real Gitea in place of the in-memory forge (TESTS=merge-queue for some)
	$(DEVKIT)/check.ts integration

test-agents: ## All real coding agents with the test provider, without a key, and each ecosystem in the sandbox; installs 3 GB, and needs the packages in packages/verifier/test/conformance/README.md (AGENTS=pi,qwen for some)
	$(DEVKIT)/check.ts agents

test-slow-model: export TESTS = slow-model
test-slow-model: ## Real agents before a model that is slower than their own time limits, and three tasks on one slot; about 20 minutes (AGENTS=pi for one)
	$(DEVKIT)/check.ts agents

test-ollama: ## The real pi and opencode with a real Ollama and a tiny model; needs micromamba and huggingface.co, and downloads 300 MB of weights
	$(NODE) test/local-model/run-ollama.ts

test-ecosystems: export TESTS = test/conformance
test-ecosystems: ## The sample of each ecosystem and test runner, with its real tools in the sandbox (ONLY=runners/jest,npm for some; RECORD=1 renews their recordings)
	$(DEVKIT)/check.ts agents

test-servers: export TESTS = test/real-servers
test-servers: ## Each kind of server and some system libraries from conda-forge, in the sandbox and without (VERSIONS=all for each release line)
	$(DEVKIT)/check.ts agents

test-act: ## Small workflows with a good and a broken commit: whoosh prove must agree with act, and the recipe of docs/use/prove.md must work (needs the sandbox and micromamba; ONLY=pipe,loop for some)
	$(NODE) test/act/run.ts

test-swarm: ## The main workflow and updates on a real Docker Swarm, in an engine of its own or at DOCKER_HOST; needs prometheus (TESTS=main-workflow; TEST_SUITE=quick leaves out the updates)
	$(NODE) test/swarm/run.ts

test-compose: ## The installed command with Docker Compose: a proven pull request, isolation, backup and update, in an engine of its own or at DOCKER_HOST (FROM=a release's tarball: only the update from it)
	$(NODE) test/compose/run.ts

test-containers: ## test-swarm and test-compose side by side, with one engine and one build of the images (TEST_SUITE=quick leaves out the updates of Swarm)
	$(NODE) test/containers/run.ts swarm compose

test-bare: ## `whoosh prove` as a user on a Debian with only git, Node and bubblewrap: native packages, cgo and PostgreSQL (needs root and mmdebstrap; ONLY=go-race for one)
	$(NODE) test/bare/run.ts

test-page: ## The web UI in a real Chromium: answers, contrast, keyboard, phone width (needs Debian's chromium-headless-shell or chromium, or CHROMIUM_BIN=)
	$(NODE) test/page/run.ts

test-install: ## Install the tarball and the git address with npm as a user, open a pull request with each, and follow the tutorials
	$(NODE) test/install/run.ts

test-machines: ## Deploy to three Docker Engines, and lose the primary of PostgreSQL and a machine (needs root)
	$(NODE) test/machines/run.ts

test-grow: pack ## Follow docs/operate/swarm.md on two Docker Engines, and lose the worker during a task (needs root)
	$(NODE) test/machines/grow.ts

bench-idle-stack: pack ## The processor time of an idle stack with its Docker Engine (BESIDE=another checkout after `make pack`; needs root)
	$(NODE) test/machines/idle.ts $(BESIDE) .

test-upgrade: ## Update a stack from an older version to the last commit while it works (FROM=commit)
	$(NODE) test/upgrade/run.ts

test-observability: ## A real Prometheus and OpenTelemetry Collector: alerts, dashboards and the trace of a task (needs prometheus and Go 1.27)
	$(NODE) test/observability/run.ts

test-k8s: ## Apply deploy/k8s to a real Kubernetes API server, and run its containers as processes (needs Linux and micromamba)
	$(NODE) test/k8s/run.ts

check: ## Types, lint, format, layers
	$(DEVKIT)/check.ts checks

dev: ## Format, check, test, build
	$(WITH) oxfmt .
	@$(MAKE) --no-print-directory test
	@$(MAKE) --no-print-directory build

ci: ## What the continuous integration runs: make test, each part that the change can affect, and the others that fit into 89 minutes
	@.ci/run

ci-all: ## All parts of the continuous integration, without a time limit
	@.ci/run --all

production: build ## The same as build

build: ## The web UI, and bin/ with every service and the command whoosh
	$(DEVKIT)/build.ts

pack: ## What others install: tarballs of WHOOSH, the SDK, hlc-ts and raft-ts in .whoosh/pack
	$(DEVKIT)/pack.ts

docker: ## Build all images (VERSION=, REGISTRY=, PUSH=true, NODE_IMAGE=, AGENT_PACKAGES=, AGENT_BROWSER=true)
	$(WHOOSH) stack build

docker-push: ## Build all images and push them (VERSION=, REGISTRY=)
	$(WHOOSH) stack build --push

stack-secrets: ## Write the secrets of a stack to deploy/secrets; existing ones stay
	$(WHOOSH) stack secrets

stack-config: ## Write docker-compose.swarm.yml for `docker stack deploy` (STACK=whoosh, STACK_BACKBEAT=true for BACKBEAT alone)
	$(WHOOSH) stack config

stack-deploy: ## Deploy WHOOSH to this Docker Swarm, or update it, and wait until it runs (STACK=whoosh)
	$(WHOOSH) stack deploy

stack-token: ## Print a token for the web UI and the API of the stack (ROLE=admin)
	$(WHOOSH) stack token --role "$(or $(ROLE),admin)"

stack-rm: ## Remove it from the swarm, with its agents (DATA=delete also deletes the volumes)
	$(WHOOSH) stack rm

backup: ## Save all data in a new folder (TO=folder, STACK=whoosh for a stack in Docker Swarm)
	$(WHOOSH) backup

restore: ## Replace the data with a backup (FROM=folder, TRIAL=true only tries it, FORCE=true deletes existing data, STACK=whoosh)
	$(WHOOSH) restore

page: ## Build the web UI alone
	$(DEVKIT)/page.ts

gen: ## Write the generated files: message schemas, API documents, the schema of .whoosh.yaml, the types of the tables, the lists of settings and hosts, the stack of one machine, and docs/reference
	$(NODE) packages/contracts/scripts/generate.ts
	$(NODE) packages/repository-rules/scripts/generate-schema.ts
	$(NODE) packages/ecosystems/scripts/generate-host-lists.ts
	$(NODE) packages/ecosystems/scripts/generate-references.ts
	$(NODE) packages/db/scripts/generate-schema.ts
	$(NODE) services/gateway/scripts/generate-routes.ts
	$(NODE) services/monitor/scripts/generate-commands.ts
	$(DEVKIT)/references/generate.ts

record-release: ## Store the public surface of the last commit, which all later commits must keep (CHECKOUT=folder)
	$(NODE) test/releases/surface/record.ts "$(or $(CHECKOUT),.)"

migrate: ## Bring the database (WHOOSH_DATABASE_*) to the newest migration
	$(MIGRATE) up

migrate-down: ## Undo the newest migration
	$(MIGRATE) down

migrate-version: ## Which migration the database is at, and whether it is dirty
	$(MIGRATE) version

migrate-force: ## Say which version the database is at after repairing a dirty one by hand (V=7)
	$(MIGRATE) force "$(V)"

migrate-create: ## Add an empty pair of migration files (NAME=add_something)
	$(MIGRATE) create "$(NAME)"

counts: ## Print the statements, messages, requests and processes of one task, and of an idle minute (TASKS=4 AT_ONCE=1 IDLE_SECONDS=15)
	$(NODE) test/counts/print-counts.ts

bench: ## Measure beside baselines, write docs/reference/benchmarks.md (ROW=M1 for one, or a list with commas)
	$(NODE) test/bench/bench.ts

test-bench: ## Run every benchmark with tiny sizes, and judge no time (ROW=M1 for one)
	$(WITH) env BENCH_SHORT=true node test/bench/bench.ts

chaos: ## Faults by seed: simulation, fuzz, nemesis, crashes, main-workflow, upkeep, suite, webhooks, mutants (PART=suite SEED=7 for one; suite needs root, iproute2, nftables and libfaketime)
	$(NODE) test/chaos/chaos.ts

soak: ## Constant work beside simulated agents: memory, handles, connections and disks must stay flat (MINUTES=60 AGENTS=10000)
	$(WITH) env ROW=S1 node test/bench/bench.ts

raft-scenarios: ## Run Raft scenario files in etcd's format (DIR=folder)
	$(NODE) packages/raft-ts/test/run-scenarios.ts "$(DIR)"
