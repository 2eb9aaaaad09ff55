// Preloaded into a node, this library adds an offset to its wall clock and its monotonic clock. The offset
// is a 64-bit number of seconds in the file that CLOCK_OFFSET_FILE specifies, and may change at any time.
// libfaketime cannot do this, because a JVM hangs if it shifts the monotonic clock.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t *offset;
static int (*real_gettime)(clockid_t, struct timespec *);
static int (*real_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

__attribute__((constructor)) static void map_offset(void) {
  const char *path = getenv("CLOCK_OFFSET_FILE");
  int file = path ? open(path, O_RDONLY) : -1;
  offset = mmap(NULL, sizeof *offset, PROT_READ, MAP_SHARED, file, 0);
  if (offset == MAP_FAILED) {
    abort();
  }
  close(file);
  real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  real_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int status = real_gettime(clock, now);
  if (status == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC)) {
    now->tv_sec += *offset;
  }
  return status;
}

// The TLS library checks certificates against this function.
time_t time(time_t *result) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (result) {
    *result = now.tv_sec;
  }
  return now.tv_sec;
}

// The kernel expects a deadline by the real clock.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                           const struct timespec *deadline) {
  struct timespec unshifted = *deadline;
  int64_t seconds = *offset;
  unshifted.tv_sec = unshifted.tv_sec > seconds ? unshifted.tv_sec - seconds : 0;
  return real_timedwait(condition, mutex, &unshifted);
}
