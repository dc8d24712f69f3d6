-- Prints wrk's totals without rounding. Times are in microseconds.
function done(summary, latency)
  local e = summary.errors
  local failed = e.connect + e.read + e.write + e.status + e.timeout
  print("totals:", summary.requests, failed, summary.duration, latency:percentile(99))
end
