/** Hides the real machine's locale, time zone and date from `Intl` and the `toLocale…` methods. */
import { currentProcess, type NodeProcess, type Patch } from '../process.ts';
import { replaceInProcess, replaceProperty, undoAll } from '../replace.ts';
import { RealDate, zoneOf } from './time-zone.ts';

const { apply, construct } = Reflect;
const { DateTimeFormat } = Intl;

/** What Node uses in a container without `LANG`. */
const defaultLocale = 'en-US';

type Defaults = (owner: NodeProcess, parameters: unknown[]) => unknown[];

const withLocale: Defaults = (_, [locale = defaultLocale, ...rest]) => [locale, ...rest];

const withLocaleAndZone: Defaults = (owner, [locale = defaultLocale, options]) => {
  const given = options as Intl.DateTimeFormatOptions | undefined;
  return [locale, { ...given, timeZone: given?.timeZone ?? zoneOf(owner).name }];
};

const localeClasses = [
  'Collator',
  'DisplayNames',
  'ListFormat',
  'NumberFormat',
  'PluralRules',
  'RelativeTimeFormat',
  'Segmenter',
] as const;

export const intlPatch: Patch = () =>
  undoAll([
    ...localeClasses.map((name) => patchClass(name, withLocale)),
    patchClass('DateTimeFormat', withLocaleAndZone),
    patchMethod(RealDate.prototype, 'toLocaleString', withLocaleAndZone),
    patchMethod(RealDate.prototype, 'toLocaleDateString', withLocaleAndZone),
    patchMethod(RealDate.prototype, 'toLocaleTimeString', withLocaleAndZone),
    patchMethod(Number.prototype, 'toLocaleString', withLocale),
    patchMethod(BigInt.prototype, 'toLocaleString', withLocale),
    patchMethod(String.prototype, 'localeCompare', (owner, [other, ...rest]) => [other, ...withLocale(owner, rest)]),
    patchMethod(DateTimeFormat.prototype, 'formatToParts', (owner, [date = owner.clock.nowMs()]) => [date]),
    patchFormat(),
  ]);

function patchMethod<O extends object>(object: O, name: keyof O, defaults: Defaults): () => void {
  const original = object[name] as () => unknown;
  return replaceInProcess(object, name, (owner, parameters, self) =>
    apply(original, self, defaults(owner, parameters)),
  );
}

function patchClass(name: keyof typeof Intl, defaults: Defaults): () => void {
  const complete = (parameters: unknown[]): unknown[] => {
    const owner = currentProcess();
    return owner === undefined ? parameters : defaults(owner, parameters);
  };
  const value = new Proxy(Intl[name] as () => unknown, {
    construct: (target, parameters, newTarget) => construct(target, complete(parameters), newTarget),
    apply: (target, self, parameters) => apply(target, self, complete(parameters)),
  });
  return replaceProperty(Intl, name, { value, writable: true });
}

/** `format` is a getter that returns a bound function, which formats the current time if it gets no argument. */
function patchFormat(): () => void {
  const getFormat = Object.getOwnPropertyDescriptor(DateTimeFormat.prototype, 'format')?.get as () => (
    date: unknown,
  ) => string;
  return replaceProperty(DateTimeFormat.prototype, 'format', {
    get() {
      const format = getFormat.call(this);
      return (date: unknown = currentProcess()?.clock.nowMs()) => format(date);
    },
  });
}
