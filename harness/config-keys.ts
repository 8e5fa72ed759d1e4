/**
 * Finds the keys of a config that nothing reads, because a config file is not always type-checked. A shape lists the keys of a
 * type. The type checker requires all of them, and a shape for each value that has keys of its own.
 */
import type { JsonObject } from './core/model/types.ts';
import { mistake, suggestion } from './service/mistakes.ts';

/** Returns a warning for each unknown key. `path` names the value, such as `shop.container`. */
export type Shape = (value: unknown, path: string) => string[];

/** 0 stands for a value without keys. */
export type Fields<Type> = { readonly [Key in keyof Type]-?: true extends HasKeys<Type[Key]> ? Shape : Shape | 0 };

type HasKeys<Value> = Value extends string | number | boolean | null | undefined | URL | ((...args: never[]) => unknown)
  ? false
  : readonly JsonObject[] extends Value
    ? false
    : Value extends readonly (infer Item)[]
      ? HasKeys<Item>
      : string extends keyof Value
        ? false
        : true;

type AnyFields = Readonly<Record<string, Shape | 0>>;

/** For a value whose reader refuses unknown keys, or that only pitchpole makes. */
export const checkedElsewhere: Shape = () => [];

/** An object, or a list of them. */
export function shapeOf<Type>(fields: Fields<Type>): Shape {
  return objectShape(fields, (problem, hint) => `${problem}, so it is ignored. ${hint}`);
}

/** Refuses an unknown key, because to ignore it would change what passes. */
export function strictShapeOf<Type>(fields: Fields<Type>): Shape {
  return objectShape(fields, (problem, hint) => {
    throw mistake(`${problem}.`, hint);
  });
}

/** An object whose keys the user chooses. */
export const mapOf = (shape: Shape): Shape =>
  eachObject((object, path) => Object.entries(object).flatMap(([key, value]) => shape(value, `${path}.${key}`)));

/** A union, by the key that tells each member from the others. An object without any of them is taken for the first member. */
export const oneOf = (members: Readonly<Record<string, Shape>>): Shape =>
  eachObject((object, path) => {
    const all = Object.entries(members);
    const member = all.find(([key]) => key in object) ?? all[0];
    return member === undefined ? [] : member[1](object, path);
  });

function objectShape(fields: AnyFields, report: (problem: string, hint: string) => string): Shape {
  return eachObject((object, path) =>
    Object.entries(object).flatMap(([key, value]) => {
      const field = Object.hasOwn(fields, key) ? fields[key] : undefined;
      if (field !== undefined) return field === 0 ? [] : field(value, `${path}.${key}`);
      if (value === undefined || isInstance(object)) return [];
      return report(`\`${path}\` has no option \`${key}\``, suggestion(key, Object.keys(fields)));
    }),
  );
}

/** An instance of the user's class keeps its own state in other fields. */
function isInstance(object: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(object);
  return prototype !== null && Object.getPrototypeOf(prototype) !== null;
}

/** A value of another type is left for its reader to refuse. */
function eachObject(check: (object: object, path: string) => string[]): Shape {
  const shape: Shape = (value, path) => {
    if (Array.isArray(value)) return value.flatMap((item, index) => shape(item, `${path}[${index}]`));
    return typeof value === 'object' && value !== null ? check(value, path) : [];
  };
  return shape;
}
