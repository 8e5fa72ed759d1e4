/** How a real system takes a user's configuration files (`--system-config`, `--set`). The machinery is in `harness/configuration`. */
import type { Guarantee, SettingEffect } from './configuration-report.ts';
import type { RunResult } from './finding.ts';
import type { Mount } from './stack/container.ts';
import type { Connection, Scenario, System, Target } from './target.ts';
import type { Nanos, NodeId, VariantSettings } from './types.ts';

/** Describes the configuration files of a real system, and how to run the system with them. */
export interface Configuration {
  /** The kinds of file, by the role in `--system-config role=file`. A file without a role gets the first that fits its name. */
  readonly files: Readonly<Record<string, FileRole>>;
  /** Matches a line that only this system's files have. It is used to recognize a file that was given to the wrong system. */
  readonly signature: RegExp;
  /** The settings of pitchpole's clients that `--set` may change, with their defaults. Clients get them as their variant. */
  readonly clientSettings?: VariantSettings;
  /** A bash command that prints the server's name and version, such as `redis-server --version`. */
  readonly versionCommand?: string;
  /** Decides the topology, adapts a copy of the files for each node, and chooses the probes. */
  deploy(files: ConfigFiles): Deployment;
}

/** One kind of configuration file, such as that of a replica. */
export interface FileRole {
  /** The usual name, such as `redis.conf`. The copy in the container has this name. */
  readonly fileName: string;
  /** Matches the names of files that get this role if none is given. Default: only the first role is given implicitly. */
  readonly names?: RegExp;
  readonly syntax: Syntax;
  /** The text that is used if the user gives no such file. The first role needs one, as the base for `--set`. */
  readonly builtIn?: string;
  /** The role whose file is used if the user gives none. A `--set` without a role applies to both. */
  readonly like?: string;
  /** Has the server validate the file without adaptations. Change in `original` only what would end the validation early. */
  validate?(original: ConfigCopy): Validation;
  /** Finds the settings whose errors only a real start shows. They are never adapted, so that the server refuses them. */
  readonly isMalformed?: SettingTest;
}

/** A question about one setting of a file. */
export type SettingTest = (setting: ConfigSetting, file: Pick<ConfigCopy, 'settings' | 'last' | 'textOf'>) => boolean;

/** A server's own check of a file, such as `nginx -t`. */
export interface Validation {
  /** A bash script that runs in the node's container before the server. It must end by itself. */
  readonly command: string;
  /** The errors in its output, except those that are due to the container, such as a missing certificate. */
  errors(output: readonly string[]): readonly (ServerMessage | undefined)[];
}

/** A range of a file's text, in UTF-16 code units. `end` is exclusive. */
export interface TextSpan {
  readonly start: number;
  readonly end: number;
}

/** A setting as a parser finds it. The span covers the text that a replacement takes the place of. */
export interface ParsedSetting extends TextSpan {
  /** Spelled as `--set` takes it. */
  readonly name: string;
  readonly value: string;
  /** The section or block that it is in, such as `backend api`. */
  readonly section?: string;
}

/** A setting in a user's file. */
export interface ConfigSetting extends ParsedSetting {
  /** The file's name as the user would write it. */
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
  /** The directive that included the file. Absent in the main file. */
  readonly includedBy?: ConfigSetting;
}

/** The format of a configuration file. */
export interface Syntax {
  /** Finds the settings in order. It skips what it cannot parse and never throws, because the server's own error is the better one. */
  parse(text: string): readonly ParsedSetting[];
  /** The text of a setting, for `--set`. It takes the place of `existing`, or else is added with `add`. */
  format(name: string, value: string, existing?: ParsedSetting): string;
  /** Returns the file's text with a new setting. Existing lines must keep their numbers. Default: a new last line. */
  add?(text: string, name: string, value: string): string;
  /** Of several settings with the same key, the last one applies. Undefined if they add up. Default: the section and the name. */
  keyOf?(setting: ParsedSetting): string | undefined;
  /** The files that a setting includes. Undefined for other settings, and for files that the image provides. */
  includeOf?(setting: ParsedSetting): Include | undefined;
  /** The passwords in a setting. Default: the value if the name suggests a secret, and any `password=…` in it. */
  secretsOf?(setting: ParsedSetting): readonly string[];
}

/** A directive that includes other files. */
export interface Include {
  /** Absolute, or relative to the including file. The last part may contain `*`. */
  readonly path: string;
  /** A relative path starts beside the main file instead, as in nginx. Default: false. */
  readonly isFromMainFile?: boolean;
  /** The file may be missing. Default: only if the path has a `*`. */
  readonly isOptional?: boolean;
  /** The text of the same directive for another path. The last part of that path is unchanged. */
  withPath(path: string): string;
}

/** The user's files, with their includes and with `--set` applied. */
export interface ConfigFiles {
  /** The value of `--nodes`. A deployment with another number of nodes is refused. */
  readonly nodes: number | undefined;
  /** Whether the user gave a file for this role, or changed one with `--set role:name=value`. */
  has(role: string): boolean;
  /** The settings of a role in the order in which the server reads them. */
  settingsOf(role: string): readonly ConfigSetting[];
  /** Makes the copy that a node runs with. Call it inside `deploy`: the report lists the changes to every copy. */
  copy(role: string, node: NodeId): ConfigCopy;
}

/** A node's copy of a file and its includes. Each change needs a reason, as a clause: `the data must be on the test's disk`. */
export interface ConfigCopy {
  /** The path of the main file in the container. */
  readonly path: string;
  /** The settings before any change. */
  readonly settings: readonly ConfigSetting[];
  /** The settings with one of these names. */
  all(...names: readonly string[]): readonly ConfigSetting[];
  /** The last setting with one of these names. */
  last(...names: readonly string[]): ConfigSetting | undefined;
  /** The text that the setting's span covers. */
  textOf(setting: ConfigSetting): string;
  /** Replaces the setting's span. The text may not have more lines than the span, so that line numbers stay the user's. */
  replace(setting: ConfigSetting, text: string, because: string): void;
  remove(setting: ConfigSetting, because: string): void;
  /** Adds lines to the end of the main file. */
  append(text: string, because: string): void;
  /** Gives every setting with this name the value, or adds the setting. Does nothing where it has the value already. */
  set(name: string, value: string, because: string): void;
  /** Lists a change that is made outside the file, such as a command-line flag or a generated certificate. */
  note(what: string, because: string, setting?: ConfigSetting): void;
  /** The files for `SystemContainer.mounts`, with the changes so far. They are the container's own, and it may rewrite them. */
  mounts(): readonly Mount[];
}

/** The target as it runs with the user's files. Omitted fields are the target's own. */
export interface Deployment
  extends Partial<Pick<Target, 'clients' | 'clientRole' | 'prepare' | 'leads' | 'workloads' | 'nemeses'>> {
  /** The role of each node, as `Target.roles` returns it. */
  readonly nodes: Readonly<Record<NodeId, string>>;
  /** For the report, such as `a primary and 2 replicas, each with a Sentinel`. */
  readonly topology: string;
  /** The configuration serves once `ready` and `assemble` succeed. A container must exit if its server refuses the file. */
  readonly system: System;
  /** How long the running containers may take to serve. A busy machine gets up to three times as long. Default: 30 s. */
  readonly startWithin?: Nanos;
  /** Why the files cannot serve, if that is known in advance. The container then only checks them, and exits. */
  readonly cannotServe?: string;
  /** Finds in a node's log why it exited or does not serve. Default: the last line that looks like an error. */
  explain?(log: readonly string[]): ServerMessage | undefined;
  /** Asks a running server about its settings. Returns one entry per setting, and undefined where the server cannot say. */
  effects(question: EffectsQuestion): Promise<readonly (SettingEffect | undefined)[]>;
  readonly guarantees: Readonly<Record<Guarantee, Probe | NoProbe>>;
}

/** What a server said about its configuration. */
export interface ServerMessage {
  /** The server's own words. */
  readonly message: string;
  /** The path in the container. Default: the node's first file. */
  readonly path?: string | undefined;
  /** Instead of `path`: the user's name of the file, as in `ConfigSetting.file`. */
  readonly file?: string | undefined;
  readonly line?: number | undefined;
  /** The name of the setting, for a server that gives no line. */
  readonly setting?: string | undefined;
}

/** The settings to ask one node about: those of the user that were neither adapted nor overridden. */
export interface EffectsQuestion {
  readonly role: string;
  readonly node: NodeId;
  readonly settings: readonly ConfigSetting[];
  readonly cluster: Connection;
  /** The node's output so far. */
  readonly log: readonly string[];
}

/** A run that measures a guarantee. Probes that have the same scenario object share one run. */
export interface Probe {
  /** The fault, as a clause: `all servers lose power`. */
  readonly about: string;
  /** Its checkers decide whether the guarantee holds. `nodes` is ignored. */
  readonly scenario: Scenario;
  /**
   * One or two sentences on what would change the result, given these files. If no setting can, say so. `settings` names the
   * settings involved, and the report adds their files and lines.
   */
  readonly advice: string;
  readonly settings?: readonly string[];
  /** The measured figure, for a workload that `harness/configuration/figures.ts` does not know. */
  figure?(run: RunResult): string | undefined;
}

/** Why a guarantee has no probe: it has no meaning for this deployment, or pitchpole cannot measure it. */
export type NoProbe = { readonly notApplicable: string } | { readonly notTested: string };
