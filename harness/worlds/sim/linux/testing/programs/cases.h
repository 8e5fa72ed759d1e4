// Small programs for the tests, linked into one. Its first argument names the case.
#pragma once
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

typedef struct {
  const char *name;
  void (*run)(void);
} Case;

#define CASE(name)                                                                                                     \
  static void run_##name(void);                                                                                        \
  static const Case case_##name __attribute__((used, section("cases"))) = {#name, run_##name};                         \
  static void run_##name(void)

// Prints an expression with its value, or with its error.
#define SHOW(expression) show(#expression, (long)(expression))

// Evaluates the expressions in a new process, and gives its ID.
#define CHILD(...) (fork() ?: (__VA_ARGS__, _exit(0), 0))

// The arguments after the name of the case.
extern char **arguments;
extern char buffer[1 << 20];

long show(const char *text, long result);
void show_read(int descriptor, size_t size);
void show_file(const char *path);
void put_file(const char *path, const char *text);
// Waits for one of the events, or for an error. Returns all that hold then.
int await(int descriptor, int events);
int events_of(int descriptor);
int status_of(pid_t child);
struct sockaddr_in ipv4(const char *ip, int port);
// Binds a new socket. Port 0 in the address is replaced by the chosen one.
int bound_socket(int type, struct sockaddr_in *address);
void tcp_pair(const char *ip, int pair[2]);
