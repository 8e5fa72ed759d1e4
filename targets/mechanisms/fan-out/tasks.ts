/** The result of a task: a number that depends on the query and the task and is unlikely to be right by accident. */
export const resultOf = (query: number, task: number): number => (query * 7919 + task * 104_729) % 9973;
