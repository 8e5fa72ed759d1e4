/** The lines that a config prints for the measurement of its start, if the variable `MARKS` is set. */
export const marks = { loaded: 'The config is loaded.', started: 'The cluster has started.' };
