/** Finds the agent's Perl programs. Their folder is next to this file, and in the agent's container next to its bundle. */
import { fileURLToPath } from 'node:url';

const folder = fileURLToPath(new URL('./perl/', import.meta.url));

/** The arguments with which `perl` runs a program. */
export const perlProgram = (name: string): string[] => ['-I', folder, `${folder}${name}.pl`];
