import wrapAnsi from 'wrap-ansi';

/** Prints the label once, and wraps the text in a column beside it. */
export const wrap = (label: string, text: string, width: number): string[] =>
  wrapAnsi(text, width - label.length)
    .split('\n')
    .map((line, index) => (index === 0 ? label : ' '.repeat(label.length)) + line);
