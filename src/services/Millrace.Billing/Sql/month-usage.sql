-- Aggregates hourly totals by tenant, plan period and class. Usage that is not covered by a plan period gets period -1.
SELECT
  sums.tenant AS tenant,
  coalesce(periods.period, -1) AS period,
  sums.class AS class,
  CAST(sum(answers) AS BIGINT) AS answers,
  CAST(sum(billable) AS BIGINT) AS billable,
  CAST(sum(paid_pixels) AS BIGINT) AS paid_pixels,
  CAST(sum(paid_bytes_in) AS BIGINT) AS paid_bytes_in,
  CAST(sum(paid_bytes_out) AS BIGINT) AS paid_bytes_out
FROM sums
LEFT JOIN periods
  ON periods.tenant = sums.tenant AND sums.from_ms >= periods.from_ms AND sums.from_ms < periods.until_ms
GROUP BY 1, 2, 3
ORDER BY 1, 2, 3
