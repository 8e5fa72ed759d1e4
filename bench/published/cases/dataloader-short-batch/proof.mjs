import DataLoader from 'dataloader';
import { verdict } from './serve.mjs';

let batches = 0;
async function lookUp(ids) {
  batches++;
  return ids;
}

await new DataLoader(lookUp, { maxBatchSize: 3 }).loadMany(['a', 'a', 'a', 'a', 'b', 'c']);
verdict(batches > 1, `batches for three distinct keys, with a size of 3: ${batches}`);
