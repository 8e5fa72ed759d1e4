import { html } from 'htm/preact';
import type { VNode } from 'preact';

/** A command with a button that copies it. */
export const commandLine = (label: string, command: string): VNode =>
  html`<div class="command-line">${label && html`<span class="quiet">${label}</span>`}<code>${command}</code><button class="needs-js copy">Copy</button></div>` as VNode;
