/*
 * An LD_PRELOAD library that makes the clocks of JVMs run at half speed. Rates, timeouts and limits
 * keep their values, but each process has twice the CPU time in each of its seconds. Fsyncs are
 * slowed too, so that the disk does not seem faster. See "Overload" in
 * docs/development/fault-injection-limits.md.
 *
 * All processes must agree on the time, so both clocks are slowed from fixed origins: the monotonic
 * one from zero, and the wall clock from SLOW_CLOCK_START, in seconds since 1970.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#define FACTOR 2
#define NANOS_PER_SECOND 1000000000LL

/* Declares `real` as the C library's version of a function. */
#define REAL(name)                     \
  static __typeof__(name) *real;       \
  if (real == NULL) {                  \
    real = dlsym(RTLD_NEXT, #name);    \
  }

static int64_t wall_origin;

__attribute__((constructor)) static void read_origin(void) {
  const char *start = getenv("SLOW_CLOCK_START");
  if (start == NULL) {
    abort();
  }
  wall_origin = atoll(start) * NANOS_PER_SECOND;
}

static int64_t to_nanos(const struct timespec *time) {
  return time->tv_sec * NANOS_PER_SECOND + time->tv_nsec;
}

static struct timespec from_nanos(int64_t nanos) {
  return (struct timespec){nanos / NANOS_PER_SECOND, nanos % NANOS_PER_SECOND};
}

static int longer(int millis) { return millis > 0 && millis < INT32_MAX / FACTOR ? millis * FACTOR : millis; }

int clock_gettime(clockid_t clock, struct timespec *time) {
  REAL(clock_gettime);
  int result = real(clock, time);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC)) {
    int64_t origin = clock == CLOCK_REALTIME ? wall_origin : 0;
    *time = from_nanos(origin + (to_nanos(time) - origin) / FACTOR);
  }
  return result;
}

/* The call does not name its clock, but a monotonic deadline is decades below a wall clock's. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  REAL(pthread_cond_timedwait);
  int64_t origin = to_nanos(deadline) > wall_origin / 2 ? wall_origin : 0;
  struct timespec later = from_nanos(origin + (to_nanos(deadline) - origin) * FACTOR);
  return real(condition, mutex, &later);
}

int epoll_wait(int descriptor, struct epoll_event *events, int count, int millis) {
  REAL(epoll_wait);
  return real(descriptor, events, count, longer(millis));
}

int poll(struct pollfd *descriptors, nfds_t count, int millis) {
  REAL(poll);
  return real(descriptors, count, longer(millis));
}

/* Calls a function, and then sleeps so that it has taken FACTOR times as long. */
static int stretched(int (*call)(int), int descriptor) {
  struct timespec start, end;
  clock_gettime(CLOCK_MONOTONIC_RAW, &start);
  int result = call(descriptor);
  clock_gettime(CLOCK_MONOTONIC_RAW, &end);
  struct timespec rest = from_nanos((to_nanos(&end) - to_nanos(&start)) * (FACTOR - 1));
  if (result == 0) {
    nanosleep(&rest, NULL);
  }
  return result;
}

int fsync(int descriptor) {
  REAL(fsync);
  return stretched(real, descriptor);
}

int fdatasync(int descriptor) {
  REAL(fdatasync);
  return stretched(real, descriptor);
}
