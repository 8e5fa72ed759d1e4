/** The filter box of an index page. A tile must match all words. */
export function filterIndex(root: HTMLElement): void {
  root.querySelector('main')?.classList.replace('static', 'live');
  const input = root.querySelector<HTMLInputElement>('#filter');
  const count = root.querySelector('#filter-count');
  const tiles = [...root.querySelectorAll<HTMLElement>('.tile')];
  const apply = (): void => {
    const words = (input?.value ?? '').toLowerCase().split(/\s+/).filter(Boolean);
    let shown = 0;
    for (const tile of tiles) {
      const matches = words.every((word) => tile.dataset.words?.includes(word));
      tile.hidden = !matches;
      if (matches) shown++;
    }
    for (const section of root.querySelectorAll<HTMLElement>('.mechanism')) {
      section.hidden = section.querySelector('.tile:not([hidden])') === null;
    }
    if (count !== null) count.textContent = words.length === 0 ? '' : `${shown} of ${tiles.length}`;
  };
  input?.addEventListener('input', apply);
  // After Back, a browser restores the text without an event.
  addEventListener('pageshow', () => setTimeout(apply));
  apply();
  const isServed = location.protocol !== 'file:' && /^\/runs\/[^/]+\/[^/]*$/.test(location.pathname);
  root.querySelector('#all-runs')?.toggleAttribute('hidden', !isServed);
}
