/** What a folder can say about its ecosystem. The functions in `queries/` unite the facts of all folders, and ignore the flags of patterns. */
import { type BuildFormat } from './build-format.ts';
import { type Folder, type Linter, type LintRules, type Project } from './common/project.ts';
import { type Program } from './common/tool-needs.ts';
import { type WorkflowFacts } from './common/workflow.ts';

export type Variables = Readonly<Record<string, string>>;

/** A package manager or build tool whose projects WHOOSH installs and tests without a `.whoosh.yaml`. */
export interface Ecosystem extends PartialEcosystem {
  readonly recogniser: Recogniser;
  readonly files: FileFacts;
}

/** Facts without a recogniser: those that several package managers share, or the few that WHOOSH has about a language. */
export interface PartialEcosystem {
  /** Pull requests show this name. */
  readonly name: string;
  /** The folder with the shared facts. Among ecosystems with the same one, only the first that recognises a project counts. */
  readonly basedOn?: PartialEcosystem;
  readonly programs?: readonly Program[];
  readonly onDemand?: OnDemandTool;
  readonly packageScripts?: PackageScripts;
  readonly source?: SourceFacts;
  readonly files?: FileFacts;
  readonly buildFormat?: BuildFormat;
  readonly commands?: CommandFacts;
  readonly workflow?: WorkflowFacts;
  readonly machine?: MachineFacts;
  readonly home?: HomeFacts;
  readonly installInput?: InstallInput;
  readonly buildCaches?: readonly BuildCacheFacts[];
  readonly output?: OutputFacts;
  readonly network?: NetworkFacts;
}

/** Programs that builds call although no file of the repository names them. Where the machine lacks one, its first call installs it. */
export interface OnDemandTool {
  /** Packages of conda-forge that work without an activation. */
  readonly specs: readonly string[];
  /** The program of these packages with its first arguments, by the name that builds call. */
  readonly programs: Variables;
}

/** The scripts with which downloaded packages build or fetch their binaries. All texts are for the shell. */
export interface PackageScripts {
  /** Matches an install that leaves these scripts out. */
  readonly skippedBy: RegExp;
  /** Matches a command of the setup that runs them, together with those of the repository. */
  readonly command: RegExp;
  /** Succeeds in a project whose installed packages may have such scripts. */
  readonly probe: string;
  /** Makes that command run only the scripts whose results fit each checkout. */
  readonly runShared: (command: string) => string;
  /** Makes that command leave out the scripts that have passed in `runShared`. */
  readonly runRest: (command: string) => string;
  /** Returns the statements with which a script's package manager runs them at all. `isPreparation` marks an install or a `setup` step. */
  readonly allow: (script: string, isPreparation: boolean) => string;
}

/** A manifest of which an install uses only a part. */
export interface InstallInput {
  readonly name: string;
  /** Returns undefined when this command could use any part of any such file. Throws for an invalid text. */
  usedPart(text: string, command: string): string | undefined;
}

export interface Recogniser {
  /** Matches the names of the files that make a folder below the root worth a look. */
  readonly marker: RegExp;
  /** Matches the paths, relative to a folder, whose texts `recognise` reads. */
  readonly reads: RegExp;
  /** Projects of all languages use the tool, so it counts only where nothing else has a check. */
  readonly isFallback?: boolean;
  /** Returns undefined when the folder has no such project. */
  recognise(folder: Folder, lint: LintRules): Project | undefined;
}

/** The source files that the checks of a project cover. */
export interface SourceFacts {
  readonly ending: RegExp;
  /** Projects in other languages have such files too, such as the scripts of a page or a native extension. */
  readonly isEmbedded?: boolean;
  /** The checks of a workspace build each member, also one without tests. */
  readonly isCompiled?: boolean;
  /** Code with this text can import from any folder, without a relative path. */
  readonly searchPath?: string;
}

/** The files in a checkout. A list has names, in which `*` stands for any text without a slash. */
export interface FileFacts {
  /** The folder of such a file is a project. */
  readonly manifests?: readonly string[];
  readonly locks?: readonly string[];
  /** Matches the paths, other than lock files, that list dependencies. */
  readonly dependencies?: RegExp;
  /** People edit these files, but the tool also updates them like a lock file. */
  readonly rewritten?: readonly string[];
  /** These files decide how the project is built and tested. */
  readonly build?: readonly string[];
  /** The settings of tools whose names do not show that they are settings. */
  readonly settings?: readonly string[];
  /** Matches the paths that the usual check runs as tests without being asked. */
  readonly collected?: RegExp;
  readonly generated?: readonly string[];
  /** Patterns in the syntax of `.gitignore` for what is never source. A name such as `build` or `target` alone can be source. */
  readonly ignored?: readonly string[];
  /** The exact names of the folders with installed dependencies. */
  readonly packageFolders?: readonly string[];
  /** Whether an import of this name means the project itself. `before` has the changed files as the base has them, by their paths. */
  readonly isOwnModule?: (name: string, before: ReadonlyMap<string, string>) => boolean;
  /** The exact names of large folders with caches and builds, in a checkout or a home folder. */
  readonly cacheFolders?: readonly string[];
}

export interface CommandFacts {
  /** Matches the words that start the program of a dependency, such as `npx`. */
  readonly launcher?: RegExp;
  /** Matches the path before such a program, such as `node_modules/.bin/`. */
  readonly programFolder?: RegExp;
  /** These programs take the names of scripts or targets, as in `make lint`. */
  readonly taskRunners?: readonly string[];
  /** These task runners also take the name of a program, as in `yarn eslint`. */
  readonly programRunners?: readonly string[];
  /** Matches the first words of a linter or type checker, such as `go vet`. */
  readonly linter?: RegExp;
  /** Matches the first words of a formatter that only checks with an option such as `--check`. */
  readonly formatter?: RegExp;
  /** Matches a command in which a formatter only checks in another way, such as `gofmt -l`. */
  readonly formatCheck?: RegExp;
  /** Matches a command that may become a check although it uses the shell. */
  readonly plain?: RegExp;
  /** Matches a command that writes or watches files without an option such as `--fix`. */
  readonly changing?: RegExp;
  /** These words in the name of a script show a linter. */
  readonly lintNames?: readonly string[];
  /** These words in the name of a workflow's action show a linter. */
  readonly lintActions?: readonly string[];
  /** Decides whether a command lints, by its words without options. Undefined leaves this to the general rules. */
  readonly lints?: (program: string, words: readonly string[]) => boolean | undefined;
  /** Finds the lint commands in the files of a task runner. */
  readonly findLinters?: (folder: Folder, lint: LintRules) => Linter[];
  /** Matches a command that fetches a package manager, such as `corepack enable`. */
  readonly fetchesTools?: RegExp;
  /** Matches the programs that run the code after `-c` or `-e`. */
  readonly interpreter?: RegExp;
  /** Matches a program with an option whose value is no path, such as `pytest -k`. */
  readonly textOption?: RegExp;
  /** Matches the part of a detected setup that empties a database. */
  readonly emptiesServer?: RegExp;
}

/** What commands and sandboxes get from the operator's machine. */
export interface MachineFacts {
  /** These variables name mirrors, certificates and versions, and hold no secret. */
  readonly variables?: readonly string[];
  /** These variables name the folder of a toolchain, which a sandbox may read. */
  readonly toolchains?: readonly string[];
  /** A version manager looks for these folders below HOME, unless the variable names them. */
  readonly foldersInHome?: Variables;
  /** Values that hold unless the machine has others. */
  readonly defaults?: Variables;
  /** These variables get the path of the checkout. */
  readonly checkoutVariables?: readonly string[];
  readonly settings?: readonly SettingsFile[];
  readonly logins?: readonly LoginFile[];
  /** Stored results of checks expire when the machine has another build of this program. */
  readonly mainProgram?: string;
  /** Cached installs expire then too, because packages are compiled for that program. */
  readonly bindsInstalls?: boolean;
  /** Glob patterns below `/etc` that a sandbox may read. */
  readonly etc?: readonly string[];
  /** A folder with one of these paths holds nothing but an installation. */
  readonly installationSigns?: readonly string[];
  /** Globs of the paths in an installation that can lead into another one. */
  readonly installationLinks?: readonly string[];
  /** A program anywhere below a folder with this name needs the whole folder. */
  readonly installationFolder?: string;
}

/** A file in the operator's home folder. Such files also hold credentials, so `keep` returns only the known harmless settings. */
export interface SettingsFile {
  readonly path: string;
  readonly keep: (text: string) => string;
}

/** A file in the operator's home folder with logins for registries. */
export interface LoginFile {
  readonly path: string;
  /** The first group of each match is a password or a token. */
  readonly secret: RegExp;
  /** Returns the settings that an install needs, with their logins. */
  readonly keep: (text: string, env: Readonly<Record<string, string | undefined>>) => string;
}

/** The home folder of one checkout. Global installs go there, because other checkouts use the same tools. Paths are relative to it. */
export interface HomeFacts {
  /** The folders for global installs, by their variables. */
  readonly folders?: Variables;
  readonly path?: readonly string[];
  /** Installed packages and programs, as opposed to downloads. */
  readonly installed?: readonly string[];
  /** The tool leaves read-only folders below these. */
  readonly readOnly?: readonly string[];
  /** The texts of files that each home folder gets, by their paths. */
  readonly files?: Variables;
  readonly layer?: HomeLayer;
  /** Returns the variables that follow from all others, for a tool that ignores HOME or HTTPS_PROXY. */
  readonly derive?: (context: VariableContext) => Variables;
  /** The variables to whose present value `derive` adds. */
  readonly extended?: readonly string[];
  /** Returns what the activation of tools from conda-forge fails to set. `has` looks for a path among them. */
  readonly activate?: (has: (path: string) => boolean) => Variables;
  /** A shell line that mends tools from conda-forge in `$CONDA_PREFIX`, after each installation. */
  readonly mend?: string;
  /** What an activation sets in these variables is ignored. */
  readonly notActivated?: readonly string[];
  /** After an activation, this variable names the real folder of the toolchain. */
  readonly toolchainVariable?: string;
}

export interface VariableContext {
  readonly home: string;
  /** Another path of the home folder. Where the isolation allows it, all checkouts have the same one. */
  readonly fixedHome: string;
  readonly variables: Variables;
  /** The variables of the tools from conda-forge. */
  readonly activated: Variables;
  /** Whether the machine has this file. */
  readonly exists: (path: string) => boolean;
  /** Returns the real path of a program of the machine or the tools. An `OnDemandTool` does not count. */
  readonly locate: (name: string) => string | undefined;
}

/** A writable installation in the home folder on top of a shared one, for a tool whose global installs no variable can move. */
export interface HomeLayer {
  /** Without this program on the PATH there is no layer. A finished layer has it in `bin/`. */
  readonly program: string;
  readonly folder: string;
  /** The shell line that creates or renews the layer. */
  readonly create: string;
  /** Matches the files with which a repository chooses the version of the program. */
  readonly choosesVersion: RegExp;
  /** Further executable files, by their paths in the layer. */
  readonly scripts: Variables;
  /** These lines of a file in the layer identify the shared installation. */
  readonly identity: { readonly file: string; readonly lines: RegExp };
}

/** The lines of a failed install. The first three patterns match at the beginning of a line. */
export interface OutputFacts {
  /** Matches what the tool puts before each line. */
  readonly prefix?: RegExp;
  /** Matches general advice after the prefix. */
  readonly noise?: RegExp;
  readonly warning?: RegExp;
  /** Matches the words which say that a package needs another version of the toolchain. */
  readonly wrongVersion?: RegExp;
  /** Matches the words which say that a registry wants a login. */
  readonly needsLogin?: RegExp;
  /** Matches the words for a missing package. Many registries answer so for a private one. */
  readonly unknownPackage?: RegExp;
}

export interface NetworkFacts {
  /** All commands may reach these hosts. */
  readonly registries?: readonly string[];
  /** Downloads also lead to these hosts. Anybody can upload there, so only an install of the default branch may reach them. */
  readonly storage?: readonly string[];
  readonly mocks?: HttpMocks;
}

/** Libraries that intercept the requests of tests by their host, and miss a request that goes to a proxy. */
export interface HttpMocks {
  /** The name of the files in which `dependency` finds such a library. */
  readonly manifest: string;
  readonly dependency: RegExp;
  /** Returns the variables with which the clients in tests skip the proxy. */
  readonly bypassProxy: (variables: Variables) => Variables;
}

/** What a compiler keeps between its runs. The files must be valid for any version of the repository's sources, whatever their sizes and times. */
export interface BuildCacheFacts {
  /** A repository with a file of such a name has the cache. */
  readonly markers: readonly string[];
  /** The ending of the sources. The checks of this language fill the cache. */
  readonly extension: string;
  /** The paths lie in the home folder, or beside each marker. */
  readonly side: 'home' | 'checkout';
  readonly paths: readonly string[];
  /** Matches the paths of the files whose changes the tool can miss. Other contents get another cache. */
  readonly inputs?: RegExp;
  /**
   * This shell line removes or invalidates what must not be reused. It runs in each folder that has one of the paths.
   * When it fails, nothing is stored.
   */
  readonly prune: string;
  /** The first build takes longer than most tests, so other runs of checks wait for it. */
  readonly isSlow?: boolean;
}
