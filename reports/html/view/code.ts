import { html } from 'htm/preact';
import type { VNode } from 'preact';

/** Sets the names in backticks as code. */
export const withCode = (text: string): unknown[] =>
  text.split(/`([^`]+)`/).map((part, position) => (position % 2 === 0 ? part : html`<code>${part}</code>`));
