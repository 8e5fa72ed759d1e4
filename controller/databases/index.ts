/** What is loaded only for the databases of a stack. With one entry point for all of it, the package has fewer files. */
export { findComposeFiles } from '../../harness/worlds/compose/find-files.ts';
export { refuseInvalid } from './given.ts';
export { projectWithDatabases } from './project.ts';
export { registryOfDatabases } from './registry.ts';
