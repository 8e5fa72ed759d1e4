import { html } from 'htm/preact';
import { visible } from '../../text.ts';

/** Sets the names in backticks as code. */
export const withCode = (text: string): unknown[] =>
  visible(text)
    .split(/`([^`]+)`/)
    .map((part, position) => (position % 2 === 0 ? part : html`<code>${part}</code>`));
