// Two requests pay for the same order, and both payments are settled.
import { showRace } from '../../show.ts';
import { newGuest } from '../guest.ts';

await showRace('payment', async (both) => {
  const { change, setCustomer, setShipping, placedOrder } = await newGuest();
  await setCustomer();
  await setShipping();
  await change('transitionOrderToState(state: "ArrangingPayment")');
  const pay = () => change('addPaymentToOrder(input: { method: "card", metadata: {} })');
  await both(pay, pay);
  return placedOrder('totalWithTax payments { amount state }');
});
