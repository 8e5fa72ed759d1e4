/** A new customer and a new product, for the scripts in `bugs`. */
import { basic, client, freshName } from '../show.ts';

const password = 'long-example-1';
const admin = client('/api/admin', basic('admin@example.com', password));

export async function newCustomer() {
  const name = freshName();
  const email = `${name}@example.com`;
  await client('/api')('POST', '/register/', { email, password1: password, password2: password });
  const stock = { partner: '/api/admin/partners/1/', partner_sku: name, price: '10.00', num_in_stock: 20 };
  const product = { title: name, slug: name, product_class: 'thing', stockrecords: [stock] };
  const { id } = await admin<{ id: number }>('POST', '/products/', product);
  const api = client('/api', basic(email, password));
  const add = (quantity: number) =>
    api<{ id: number }>('POST', '/basket/add-product/', { url: `/api/products/${id}/`, quantity });
  const basketTotal = async () => (await api<{ total_excl_tax: string }>('GET', '/basket/')).total_excl_tax;
  return { api, add, basketTotal };
}
