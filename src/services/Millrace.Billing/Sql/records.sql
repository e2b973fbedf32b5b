-- Defines the view of deduplicated usage records. usage_once and usage_again contain the raw segments, with the columns
-- listed in UsageColumns. usage_again has the epochs whose segments overlap and may therefore contain duplicates. On
-- Trino, Athena or Spark, define usage_again over all segments and leave usage_once empty.
-- Lane 2 contains durable jobs, which are deduplicated by job ID across all recorders. A job with results of several
-- classes produces one row per class; the row with the job's own class carries the response, byte and pixel counts.
-- Older versions write null for avif_results and animation_results. If an older and a newer version both recorded a
-- job, the non-null counts are used.
CREATE OR REPLACE VIEW counted AS
WITH jobs AS (
  SELECT min(tenant) AS tenant, min(at_ms) AS at_ms, min(class) AS class, min(bytes_in) AS bytes_in,
    min(bytes_out) AS bytes_out, min(pixels) AS pixels, min(results) AS results, max(avif_results) AS avif,
    max(animation_results) AS animation, bool_or(billable) AS billable
  FROM (
    SELECT id, tenant, at_ms, class, bytes_in, bytes_out, pixels, results, avif_results, animation_results, billable
    FROM usage_once
    WHERE lane = 2
    UNION ALL
    SELECT id, tenant, at_ms, class, bytes_in, bytes_out, pixels, results, avif_results, animation_results, billable
    FROM usage_again
    WHERE lane = 2
  ) AS told
  GROUP BY id
),
by_class AS (
  SELECT jobs.*, kinds.kind,
    CASE WHEN avif IS NULL THEN CASE WHEN kind = class THEN results ELSE 0 END
      WHEN kind = 1 THEN avif WHEN kind = 2 THEN animation ELSE results - avif - animation END AS of_kind
  FROM jobs
  CROSS JOIN (VALUES (0), (1), (2)) AS kinds (kind)
)
SELECT tenant, at_ms, lane, class, 1 AS answers, bytes_in, bytes_out, pixels, results, billable
FROM usage_once
WHERE lane <> 2
UNION ALL
SELECT min(tenant), min(at_ms), min(lane), min(class), 1, min(bytes_in), min(bytes_out), min(pixels), min(results),
  bool_or(billable)
FROM usage_again
WHERE lane <> 2
GROUP BY recorder, epoch, sequence
UNION ALL
SELECT tenant, at_ms, 2, kind, CASE WHEN kind = class THEN 1 ELSE 0 END,
  CASE WHEN kind = class THEN bytes_in ELSE 0 END, CASE WHEN kind = class THEN bytes_out ELSE 0 END,
  CASE WHEN kind = class THEN pixels ELSE 0 END, of_kind, billable
FROM by_class
WHERE kind = class OR of_kind > 0;
