/*
 * A library for LD_PRELOAD that gives one process a wrong time of day or a slow disk.
 *
 * The file SICK_MACHINE_FILE holds a `struct faults`, which another process changes while this one
 * runs. Writes and syncs are slow for the files below SICK_MACHINE_DISK.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

struct faults {
  int32_t clock_ahead_seconds;
  int32_t disk_delay_ms;
};

/* Other libraries may ask for the time before `attach` has run. */
static const struct faults none;
static const volatile struct faults *faults = &none;
static const char *disk;

#define FIND_REAL(name) \
  static __typeof__(name) *real; \
  if (real == NULL) real = dlsym(RTLD_NEXT, #name)

__attribute__((constructor)) static void attach(void) {
  const char *path = getenv("SICK_MACHINE_FILE");
  disk = getenv("SICK_MACHINE_DISK");
  if (path == NULL || disk == NULL) abort();
  int file = open(path, O_RDONLY);
  void *mapped = mmap(NULL, sizeof none, PROT_READ, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) abort();
  close(file);
  faults = mapped;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  FIND_REAL(clock_gettime);
  int result = real(clock, now);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
    now->tv_sec += faults->clock_ahead_seconds;
  return result;
}

int gettimeofday(struct timeval *now, void *zone) {
  FIND_REAL(gettimeofday);
  int result = real(now, zone);
  if (result == 0) now->tv_sec += faults->clock_ahead_seconds;
  return result;
}

static void wait_for_disk(int file) {
  int32_t ms = faults->disk_delay_ms;
  if (ms == 0) return;
  char link[32], path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, sizeof path - 1) < 0 || strncmp(path, disk, strlen(disk)) != 0) return;
  struct timespec left = {ms / 1000, ms % 1000 * 1000000L};
  while (nanosleep(&left, &left) != 0 && errno == EINTR) continue;
}

#define SLOW(result, name, parameters, arguments) \
  result name parameters { \
    FIND_REAL(name); \
    wait_for_disk(file); \
    return real arguments; \
  }

SLOW(ssize_t, write, (int file, const void *bytes, size_t size), (file, bytes, size))
SLOW(ssize_t, pwrite, (int file, const void *bytes, size_t size, off_t at), (file, bytes, size, at))
SLOW(ssize_t, pwrite64, (int file, const void *bytes, size_t size, off64_t at), (file, bytes, size, at))
SLOW(ssize_t, writev, (int file, const struct iovec *parts, int count), (file, parts, count))
SLOW(ssize_t, pwritev, (int file, const struct iovec *parts, int count, off_t at), (file, parts, count, at))
SLOW(ssize_t, pwritev64, (int file, const struct iovec *parts, int count, off64_t at), (file, parts, count, at))
SLOW(int, fsync, (int file), (file))
SLOW(int, fdatasync, (int file), (file))
