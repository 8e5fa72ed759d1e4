// A customer's first two requests each open a basket. When these are merged, one item is lost.
import { showRace } from '../../show.ts';
import { newCustomer } from '../customer.ts';

await showRace('basket_basket', async (both) => {
  const { add, basketTotal } = await newCustomer();
  await both(
    () => add(1),
    () => add(1),
  );
  return `the basket is worth ${await basketTotal()}`;
});
