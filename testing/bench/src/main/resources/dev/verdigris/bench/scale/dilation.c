// Slows a process's clocks and timed waits by the factor in VERDIGRIS_DILATION. Preloaded into a
// JVM on Linux, it reaches all timers, including those of the native QUIC library. See
// DilatedClock.java, which compiles and loads it.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <time.h>

#define MILLI INT64_C(1000000)
#define SECOND INT64_C(1000000000)

// An interval starts this long after it is published, so that threads that still use the previous
// one compute the same time.
#define INTERVAL_LEAD (50 * MILLI)

// The latest interval with its own factor. Before and after it, `base_factor` applies. All times
// are monotonic nanoseconds.
struct interval {
  int64_t real_start, real_end, dilated_start, dilated_end;
  double factor;
};

static _Atomic(const struct interval *) latest;
static double base_factor;
static int64_t wall_offset; // the wall clock minus the monotonic clock

static int (*next_clock_gettime)(clockid_t, struct timespec *);
static int (*next_epoll_wait)(int, struct epoll_event *, int, int);
static int (*next_poll)(struct pollfd *, nfds_t, int);

static int64_t to_nanos(const struct timespec *time) {
  return time->tv_sec * SECOND + time->tv_nsec;
}

static struct timespec to_timespec(int64_t nanos) {
  return (struct timespec){.tv_sec = nanos / SECOND, .tv_nsec = nanos % SECOND};
}

static int64_t read_clock(clockid_t clock) {
  struct timespec time;
  next_clock_gettime(clock, &time);
  return to_nanos(&time);
}

int64_t dilation_real_nanos(void) { return read_clock(CLOCK_MONOTONIC); }

__attribute__((constructor)) static void initialize(void) {
  static struct interval empty;
  next_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  next_epoll_wait = dlsym(RTLD_NEXT, "epoll_wait");
  next_poll = dlsym(RTLD_NEXT, "poll");
  const char *factor = getenv("VERDIGRIS_DILATION");
  base_factor = factor == NULL ? 1 : atof(factor);
  int64_t now = dilation_real_nanos();
  wall_offset = read_clock(CLOCK_REALTIME) - now;
  empty = (struct interval){now, now, now, now, base_factor};
  latest = &empty;
}

static int64_t to_dilated(int64_t real) {
  const struct interval *in = latest;
  if (real >= in->real_end) {
    return in->dilated_end + (int64_t)((real - in->real_end) / base_factor);
  }
  double factor = real < in->real_start ? base_factor : in->factor;
  return in->dilated_start + (int64_t)((real - in->real_start) / factor);
}

static int64_t to_real(int64_t dilated) {
  const struct interval *in = latest;
  if (dilated >= in->dilated_end) {
    return in->real_end + (int64_t)((dilated - in->dilated_end) * base_factor);
  }
  double factor = dilated < in->dilated_start ? base_factor : in->factor;
  return in->real_start + (int64_t)((dilated - in->dilated_start) * factor);
}

static void sleep_until(int64_t real) {
  struct timespec deadline = to_timespec(real);
  while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &deadline, NULL) == EINTR) {
  }
}

// Applies a factor of at least `base_factor` for `nanos` of dilated time, and returns when that
// interval starts. Waits that are in progress end early, and their callers wait again. Not
// thread-safe.
void dilation_slow_down(int64_t nanos, double factor) {
  sleep_until(latest->real_end);
  struct interval *in = malloc(sizeof *in); // never freed, because readers take no lock
  if (in == NULL) {
    abort();
  }
  int64_t real = dilation_real_nanos() + INTERVAL_LEAD;
  int64_t dilated = to_dilated(real);
  *in = (struct interval){real, real + (int64_t)(nanos * factor), dilated, dilated + nanos, factor};
  latest = in;
  sleep_until(real);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (clock != CLOCK_MONOTONIC && clock != CLOCK_REALTIME) {
    return next_clock_gettime(clock, time);
  }
  int64_t offset = clock == CLOCK_REALTIME ? wall_offset : 0;
  *time = to_timespec(offset + to_dilated(dilation_real_nanos()));
  return 0;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                           const struct timespec *deadline) {
  // A condition variable does not reveal its clock, but the two clocks are decades apart.
  int64_t nanos = to_nanos(deadline);
  int64_t dilated = nanos >= wall_offset ? nanos - wall_offset : nanos;
  struct timespec real = to_timespec(to_real(dilated));
  int result = pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, &real);
  // A timeout that a new interval has made premature becomes a spurious wake-up.
  return result == ETIMEDOUT && dilation_real_nanos() < to_real(dilated) ? 0 : result;
}

static int to_real_timeout(int millis) {
  if (millis <= 0) {
    return millis;
  }
  int64_t now = dilation_real_nanos();
  int64_t real = (to_real(to_dilated(now) + millis * MILLI) - now + MILLI / 2) / MILLI;
  return real > INT_MAX ? INT_MAX : (int)real;
}

int epoll_wait(int epoll, struct epoll_event *events, int count, int millis) {
  return next_epoll_wait(epoll, events, count, to_real_timeout(millis));
}

int poll(struct pollfd *descriptors, nfds_t count, int millis) {
  return next_poll(descriptors, count, to_real_timeout(millis));
}
