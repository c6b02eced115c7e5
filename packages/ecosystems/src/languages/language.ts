import { type Patterns } from './patterns.ts';
import { type Reference } from './references.ts';

export interface Language {
  readonly name: string;
  /** The endings of source files, without the dot. */
  readonly endings: readonly string[];
  /** The stem of a file that is imported by the name of its folder, such as `index`. */
  readonly indexFile?: string;
  readonly files?: FileNames;
  /** The default is `//`. */
  readonly comments?: Comments;
  /** The first that fits a file reads it. Without one, the structure of a file is guessed from its lines. */
  readonly grammars?: readonly Grammar[];
  /** Turns what the grammar would misread into code that it knows. Each line keeps its number, and with inline tests each character its place. */
  readonly rewrite?: (text: string) => string;
  /** A whole import that can fail at run time, with the group `module`. The statement can have several lines. */
  readonly importStatements?: Patterns;
  /** A line of the compiler's output with the position of an error, beside `COMPILE_ERRORS`. The match can begin in the line before. */
  readonly compileErrors?: Patterns;
  /** Source files can have tests, which the query captures as `@inline`. */
  readonly hasInlineTests?: boolean;
  readonly docExamples?: DocExamples;
  readonly modules?: Modules;
  /** Tells whether a line imports a module, which is given as its path without an ending. */
  readonly imports?: 'relative paths' | ((reference: Reference, module: string) => boolean);
  /** An import names a folder, and gets all its files. */
  readonly importsFolders?: boolean;
  /** No test file uses the helpers in another test file. */
  readonly hasIndependentTestFiles?: boolean;
  /** The first lines of a file decide whether it is compiled. */
  readonly hasBuildConstraints?: boolean;
  /** Each line is a command. */
  readonly hasCommands?: boolean;
  /** The commands of linters, formatters, type checks and compilers, as whole words. A name that contains "lint" needs no entry. */
  readonly staticTools?: Patterns;
  readonly messages?: Messages;
}

/** Names and folders beside those that all languages use, such as `cart_test.*` and `tests/`. */
export interface FileNames {
  readonly tests?: Patterns;
  /** Only a file that matches `tests` is a test, and no such file is ever compiled into the product. */
  readonly isEnforced?: boolean;
  /** The names of files that only tests use. */
  readonly helpers?: Patterns;
  /** The paths of tests that only a type check judges. */
  readonly typeTests?: Patterns;
  /** The paths of snapshots, whatever their endings are. */
  readonly snapshots?: Patterns;
  /** The patterns of folders apply to the paths of all files, whatever their endings are. */
  readonly testFolders?: Patterns;
  readonly helperFolders?: Patterns;
  /** The folders in which all is product, even a file with the name of a test. */
  readonly productFolders?: Patterns;
}

export interface Comments {
  /** What begins a comment of one line. */
  readonly line: string;
  /** The beginnings of comments that a tool obeys, and that therefore count as code. */
  readonly directives?: Patterns;
}

export interface Grammar {
  /** The name of a grammar in `@vscode/tree-sitter-wasm`. */
  readonly name: string;
  /** The folder with the query file `syntax.scm`. The default is the name. */
  readonly folder?: string;
  readonly files?: RegExp;
  /** Hides syntax that is newer than the grammar from the parser alone, so quotes show the real code. Each character keeps its place. */
  readonly mask?: (text: string) => string;
}

/** Tests inside of documentation comments. */
export interface DocExamples {
  /** Whether the usual runner runs the examples without being asked. */
  readonly runByDefault: boolean;
  /** Finds the comment of each item, in the order of the file. An item without one has an empty range, where a comment would go. */
  readonly findComments: (
    text: string,
  ) => Iterable<{ readonly name: string; readonly start: number; readonly end: number }>;
  /** Returns the lines of the examples in a comment. */
  readonly readExamples: (comment: string) => string[];
}

/** For a language whose compiler reads a file only when another file declares it. */
export interface Modules {
  readonly moduleName: (path: string) => string;
  readonly findDeclared: (text: string) => string[];
  /** Returns a declaration that counts only when tests are compiled. */
  readonly declareForTests: (name: string) => string;
  /** Whether a file has nothing but tests and their helpers. */
  readonly hasOnlyTests: (text: string) => boolean;
}

/** What the compilers, runtimes and linters of a language print. `^` and `$` match at each line. */
export interface Messages {
  /** Code does not compile, or an import fails. */
  readonly cannotLoad?: Patterns;
  /** Running code uses a name that does not exist. The group is the name. */
  readonly missingName?: Patterns;
  /** A call does not fit the parameters of a function. The group is the name of the function, or of the class that it constructs. */
  readonly wrongArguments?: Patterns;
  /** An import asks a module for a name that it lacks. The group is the name. */
  readonly missingExport?: Patterns;
  /** One of the `importStatements` finds no module. The group is the name or path of the module. */
  readonly missingModule?: Patterns;
  /** A module, package or program is missing, which can be the project's own. The group is its name. */
  readonly missingDependency?: Patterns;
  /** A file or module is missing, and the same line names it. */
  readonly missingFile?: Patterns;
  /** Something is not installed. The match includes its name, because two runs are compared by the match. */
  readonly notInstalled?: Patterns;
  /** A variable or setting is missing. */
  readonly missingSetting?: Patterns;
  /** A server cannot be reached, in other words than those of the operating system. */
  readonly unreachable?: Patterns;
  readonly outOfMemory?: Patterns;
  readonly failedAssertion?: Patterns;
  /** A linter, formatter or type check has objected. */
  readonly staticFinding?: Patterns;
  /** A line is one finding of such a tool, in another form than the usual `file:1:2: text`. */
  readonly findingLine?: Patterns;
  /** A line reports an error, in another form than the usual `error: text` or `SomeError: text`. */
  readonly errorLine?: Patterns;
}
