import storage from 'node-localstorage';
import { data, serveRows } from './store.mjs';

// The affected release expects an early draft of Proxy, or none.
const standard = Proxy;
globalThis.Proxy = undefined;
const items = new storage.LocalStorage(`${data}/items`);
globalThis.Proxy = standard;

serveRows({
  get: (key) => items.getItem(key),
  put: (key, value) => items.setItem(key, value),
  remove: (key) => items.removeItem(key),
});
