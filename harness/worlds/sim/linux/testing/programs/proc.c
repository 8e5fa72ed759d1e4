// Conformance of /proc.
#include "cases.h"
#include <dirent.h>
#include <stdarg.h>
#include <sys/resource.h>
#include <time.h>

__attribute__((format(printf, 1, 2))) static char *text_of(const char *format, ...) {
  char path[99];
  va_list values;
  va_start(values, format);
  vsprintf(path, format, values);
  va_end(values);
  int file = open(path, O_RDONLY);
  long size = read(file, buffer, sizeof buffer - 1);
  close(file);
  for (long i = 0; i < size; i++) buffer[i] = buffer[i] ?: '|';
  buffer[size < 0 ? 0 : size] = '\0';
  return buffer;
}

static void show_line(const char *text, const char *start) {
  const char *line = strstr(text, start) ?: "none";
  printf("%.*s\n", (int)strcspn(line, "\n"), line);
}

static long stat_field(pid_t process, int number) {
  char *field = strrchr(text_of("/proc/%d/stat", process), ')');
  for (int i = 2; i < number; i++) field = strchr(field, ' ') + 1;
  return atol(field);
}

static void *wait_for_ever(void *unused) {
  pause();
  return unused;
}

CASE(proc_child) {
  pthread_t thread;
  pthread_create(&thread, NULL, wait_for_ever, NULL);
  umask(027);
  setpgid(0, 0);
  setrlimit(RLIMIT_NOFILE, &(struct rlimit){50, 60});
  if (write(4, "ready", 5) > 0) pause();
}

CASE(proc_files) {
  int ends[2];
  struct dirent **entries;
  SHOW(pipe(ends));
  pid_t child = fork();
  if (child == 0) execve("/proc/self/exe", (char *[]){"child", "proc_child", NULL}, (char *[]){"A=1", "B=2", NULL});
  show_read(ends[0], 9);
  puts(text_of("/proc/%d/cmdline", child));
  puts(text_of("/proc/%d/environ", child));
  const char *starts[] = {"Name:", "Umask:", "Threads:", "SigBlk:"};
  for (int i = 0; i < 4; i++) show_line(text_of("/proc/%d/status", child), starts[i]);
  show_line(text_of("/proc/%d/limits", child), "Max open files");
  SHOW(stat_field(child, 4) == getpid() && stat_field(child, 5) == child);
  SHOW(stat_field(child, 20));
  SHOW(stat_field(child, 38));
  long boot_time = atol(strstr(text_of("/proc/stat"), "btime") + 5);
  SHOW(labs(boot_time + stat_field(child, 22) / 100 - time(NULL)) < 30);
  char path[99];
  sprintf(path, "/proc/%d/task", child);
  SHOW(scandir(path, &entries, NULL, NULL));
  SHOW(atoi(entries[2]->d_name) == child);
  SHOW(access("/proc/thread-self/task", F_OK));
  sprintf(path, "/proc/%d/fd/4", child);
  SHOW(write(open(path, O_WRONLY), "through", 7));
  show_read(ends[0], 9);
  SHOW(atoi(text_of("/proc/thread-self/stat")) == gettid());

  sprintf(path, "/proc/%d/stat", child);
  int kept = open(path, O_RDONLY);
  SHOW(read(kept, buffer, 999) > 0);
  kill(child, SIGKILL);
  SHOW(status_of(child));
  SHOW(pread(kept, buffer, 999, 0));
  SHOW(access(path, F_OK));
}
