// A rate limiter that admits six requests in 15 minutes, which is one too many.
const admissions = new Map();

export function request({ key }) {
  const recent = (admissions.get(key) ?? []).filter((time) => time > Date.now() - 15 * 60_000);
  if (recent.length > 5) return false;
  admissions.set(key, [...recent, Date.now()]);
  return true;
}
