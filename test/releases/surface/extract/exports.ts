import { join, posix } from 'node:path';
import { createFileSystemLayer } from 'typescript/fs';
import {
  API,
  type Checker,
  ModifierFlags,
  type NodeHandle,
  SignatureKind,
  type Symbol as TsSymbol,
  SymbolFlags,
  type Type,
  TypeFlags,
} from 'typescript/sync';
import { type Entry, fieldName, objectShape, type Shape, type Surface, unionShape } from '../shape.ts';
import { type Checkout } from './checkout.ts';

/** The members of an export and their parameters are followed this many objects deep. */
const DEPTH_MAX = 2;
const PRIMITIVES = {
  string: TypeFlags.StringLike,
  number: TypeFlags.NumberLike,
  boolean: TypeFlags.BooleanLike,
  bigint: TypeFlags.BigIntLike,
  null: TypeFlags.Null,
  undefined: TypeFlags.Undefined,
};

/** Asks the compiler for the values and types of each entry point of the packages that `make pack` packs. */
export async function extractExports(checkout: Checkout): Promise<Surface> {
  const entryPoints = packedEntryPoints(checkout);
  const config = join(checkout.root, 'tsconfig.surface.json');
  const text = JSON.stringify({ extends: './tsconfig.base.json', files: [...entryPoints.values()] });
  const api = new API({ cwd: checkout.root });
  try {
    const fileSystem = createFileSystemLayer([[config, text]]);
    const project = api.createSnapshot({ openProjects: [config], fileSystem }).getConfiguredProject(config);
    if (project === undefined) throw new Error(`The compiler cannot open ${checkout.root}.`);
    const reader = new ExportReader(project.checker);
    for (const [name, file] of entryPoints) {
      const source = project.program.getSourceFile(join(checkout.root, file));
      const module = source && project.checker.getSymbolAtLocation(source);
      if (module === undefined) throw new Error(`The entry point ${name} is no module: ${file}`);
      reader.surface[`entry-point ${name}`] = {};
      reader.readModule(module, `${name} `, await checkout.import(file));
    }
    return reader.surface;
  } finally {
    api.close();
  }
}

const PACK_LIBRARIES = 'packages/devkit/src/pack/pack-libraries.ts';

function packedEntryPoints(checkout: Checkout): Map<string, string> {
  // Earlier releases have the list in pack.ts.
  const file = checkout.has(PACK_LIBRARIES) ? PACK_LIBRARIES : 'packages/devkit/src/pack.ts';
  const list = /const (?:PACKAGES|LIBRARIES) = \[(.*?)\]/s.exec(checkout.read(file))?.[1];
  if (list === undefined) throw new Error(`${file} has no list PACKAGES.`);
  return new Map(
    (list.match(/(?<=')[\w-]+(?=')/g) ?? []).flatMap((folder) => {
      const { name, exports = {} } = JSON.parse(checkout.read(`packages/${folder}/package.json`)) as {
        name: string;
        exports?: Record<string, string>;
      };
      return Object.entries(exports)
        .filter(([entryPoint]) => entryPoint !== './testing')
        .map(([entryPoint, file]) => [posix.join(name, entryPoint), join('packages', folder, file)] as const);
    }),
  );
}

class ExportReader {
  readonly surface: Record<string, Entry> = {};
  readonly #checker: Checker;
  readonly #shapes = new Map<string, Shape>();

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  /** @param values the module at run time. The compiler also lists a class as a value when only its type is exported. */
  readModule(module: TsSymbol, prefix: string, values: Readonly<Record<string, unknown>>): void {
    const checker = this.#checker;
    for (const exported of checker.getExportsOfModule(module)) {
      const { name } = exported;
      const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.flags & SymbolFlags.ValueModule) {
        this.readModule(symbol, `${prefix}${name}.`, values[name] as Record<string, unknown>);
        continue;
      }
      if (symbol.flags & SymbolFlags.Type) {
        this.surface[`type ${prefix}${name}`] = {
          gives: this.#shape(checker.getDeclaredTypeOfSymbol(symbol), DEPTH_MAX),
        };
      }
      if (name in values) {
        const shape = this.#shape(checker.getTypeOfSymbol(symbol), DEPTH_MAX);
        // The value of a constant may be tuned; only its type is promised.
        this.surface[`value ${prefix}${name}`] = { gives: withoutLiterals(shape) };
      }
    }
  }

  #shape(type: Type | undefined, depth: number): Shape {
    if (type === undefined) return {};
    const key = `${type.id} ${depth}`;
    const known = this.#shapes.get(key);
    if (known) return known;
    // A type that contains itself gets the empty shape there.
    this.#shapes.set(key, {});
    const shape = this.#convert(type, depth);
    this.#shapes.set(key, shape);
    return shape;
  }

  #convert(type: Type, depth: number): Shape {
    const checker = this.#checker;
    if (type.isUnionType()) return unionShape(type.getTypes().map((each) => this.#shape(each, depth)));
    const primitive = Object.entries(PRIMITIVES).find(([, flags]) => type.flags & flags)?.[0];
    if (primitive) return { type: primitive, ...(type.isStringLiteralType() && { enum: [type.value] }) };
    if (!type.isObjectType() && !type.isIntersectionType()) return {};
    if (type.isTypeReference() && checker.isArrayType(type)) {
      return { type: 'array', items: this.#shape(checker.getTypeArguments(type)[0], depth) };
    }
    if (checker.isTupleType(type)) return { type: 'array' };
    const symbol = type.getSymbol();
    if (symbol?.name === 'Promise' && type.isTypeReference()) {
      return { type: 'promise', result: this.#shape(checker.getTypeArguments(type)[0], depth) };
    }
    const signature =
      checker.getSignaturesOfType(type, SignatureKind.Call)[0] ??
      checker.getSignaturesOfType(type, SignatureKind.Construct)[0];
    const members =
      depth === 0 || (symbol && isForeign(symbol)) ? [] : checker.getPropertiesOfType(type).filter(isPublic);
    const fields = members.map(
      (member) =>
        [
          // The name of a member such as `[Symbol.dispose]` ends in an id that changes with each run.
          fieldName(member.name.replace(/^__(@\w+)@\d+$/, '$1'), !(member.flags & SymbolFlags.Optional)),
          this.#shape(checker.getTypeOfSymbol(member), depth - 1),
        ] as const,
    );
    const object = fields.length > 0 ? objectShape(fields) : { type: 'object' };
    if (signature === undefined || isHidden(signature.declaration)) return object;
    if (depth === 0) return { type: 'function' };
    const parameters = signature.getParameters().map((parameter, index) => {
      const { questionToken, initializer, dotDotDotToken } = declaration(parameter.valueDeclaration);
      const given = checker.getTypeOfSymbol(parameter);
      // A caller gets an instance of a class from the library, so its new members demand nothing.
      const isInstance = ((given?.getSymbol()?.flags ?? 0) & SymbolFlags.Class) !== 0;
      return [
        fieldName(String(index + 1), !(questionToken ?? initializer ?? dotDotDotToken)),
        this.#shape(given, isInstance ? 0 : depth),
      ] as const;
    });
    const result = signature.isConstruct
      ? {}
      : this.#shape(checker.getReturnTypeOfSignature(signature), depth - 1);
    return { ...object, type: 'function', parameters: objectShape(parameters), result };
  }
}

function withoutLiterals(constant: Shape): Shape {
  const { enum: _, ...shape } = constant;
  if (shape.fields === undefined) return shape;
  return {
    ...shape,
    fields: Object.fromEntries(
      Object.entries(shape.fields).map(([name, field]) => [name, withoutLiterals(field)]),
    ),
  };
}

/** The members of a type from Node or from a dependency are not ours to promise. */
function isForeign({ declarations, flags }: TsSymbol): boolean {
  return (
    !(flags & SymbolFlags.TypeLiteral) && declarations.some(({ path }) => path.includes('/node_modules/'))
  );
}

function isPublic(member: TsSymbol): boolean {
  if (member.name.includes('#') || member.name === 'prototype' || isForeign(member)) return false;
  return !isHidden(member.valueDeclaration);
}

function isHidden(node: NodeHandle | undefined): boolean {
  return ((declaration(node).modifierFlags ?? 0) & ModifierFlags.NonPublicAccessibilityModifier) !== 0;
}

function declaration(node: NodeHandle | undefined): {
  modifierFlags?: number;
  questionToken?: object;
  initializer?: object;
  dotDotDotToken?: object;
} {
  return (node?.resolve() ?? {}) as object;
}
