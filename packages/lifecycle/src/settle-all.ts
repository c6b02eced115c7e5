/** As `Promise.all`, but nothing still runs when it rejects. So a retry cannot meet the writes of the failed attempt. */
export async function settleAll<const Values extends readonly unknown[]>(
  values: Values,
): Promise<{ -readonly [Key in keyof Values]: Awaited<Values[Key]> }> {
  await Promise.allSettled(values);
  return await Promise.all(values);
}
