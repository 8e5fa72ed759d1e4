/** An open file as a standard stream of a child. execa takes any descriptor, but its types only those up to 9. */
export const descriptor = (fd: number): 3 => fd as 3;
