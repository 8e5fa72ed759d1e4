// Hides the facts about this machine that would differ from run to run.
#include "server.h"
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

// The server knows its data folder as /proc/self/cwd, because the real path differs in every run.
static bool is_hidden(const char *path) {
  return (starts_with(path, "/proc/") && !starts_with(path, "/proc/self/cwd")) || starts_with(path, "/sys/");
}

static bool is_random_device(const char *path) {
  return kernel != NULL && (strcmp(path, "/dev/urandom") == 0 || strcmp(path, "/dev/random") == 0);
}

REPLACE int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  if (is_hidden(path)) return fail(ENOENT);
  if (is_random_device(path)) return open_descriptor(create_file(kernel, FILE_RANDOM), false);
  return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}
int open64(const char *path, int flags, ...) ALIAS_OF(open);

static ssize_t read_random(void *cookie, char *bytes, size_t size) {
  random_fill(bytes, size);
  return size;
}

REPLACE FILE *fopen(const char *path, const char *mode) {
  if (is_random_device(path)) return fopencookie(NULL, "r", (cookie_io_functions_t){.read = read_random});
  if (!is_hidden(path)) return REAL(fopen)(path, mode);
  errno = ENOENT;
  return NULL;
}
FILE *fopen64(const char *path, const char *mode) ALIAS_OF(fopen);

// Redis reports its working directory, but never opens it by that name.
REPLACE char *getcwd(char *path, size_t size) {
  const char *reported = getenv("LOCKSTEP_REPORTED_CWD");
  if (reported == NULL || path == NULL || size <= strlen(reported)) return REAL(getcwd)(path, size);
  return strcpy(path, reported);
}
