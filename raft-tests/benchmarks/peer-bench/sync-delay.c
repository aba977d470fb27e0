// Replaces each fsync by a pause of SYNC_MICROS microseconds, which other syncs do not prolong. The
// members of a cluster on one machine then behave as if each of them had its own disk.
#define _GNU_SOURCE
#include <stddef.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <time.h>

static int pause_instead(void) {
  long nanos = atol(getenv("SYNC_MICROS")) * 1000;
  struct timespec time = {nanos / 1000000000, nanos % 1000000000};
  prctl(PR_SET_TIMERSLACK, 1000, 0, 0, 0);
  clock_nanosleep(CLOCK_MONOTONIC, 0, &time, NULL);
  return 0;
}

int fsync(int file) { return pause_instead(); }
int fdatasync(int file) { return pause_instead(); }
int msync(void *address, size_t length, int flags) { return pause_instead(); }
