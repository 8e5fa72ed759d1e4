export function log(message, fields) {
  console.log(JSON.stringify({ time: new Date().toISOString(), message, ...fields }));
}
