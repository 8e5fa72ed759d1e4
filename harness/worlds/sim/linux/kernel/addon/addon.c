// The functions that `link/addon.ts` describes.
#include "addon.h"
#include "node-api.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

typedef struct {
  napi_env env;
  napi_value values[4];
} Arguments;

typedef struct {
  void *bytes;
  size_t size;
} Bytes;

static Arguments arguments_of(napi_env env, napi_callback_info info) {
  Arguments arguments = {.env = env};
  size_t count = sizeof arguments.values / sizeof *arguments.values;
  napi_get_cb_info(env, info, &count, arguments.values, NULL, NULL);
  return arguments;
}

static Kernel *kernel_in(Arguments arguments) {
  void *kernel;
  napi_get_value_external(arguments.env, arguments.values[0], &kernel);
  return kernel;
}

static Bytes bytes_at(Arguments arguments, int index) {
  Bytes bytes;
  napi_get_buffer_info(arguments.env, arguments.values[index], &bytes.bytes, &bytes.size);
  return bytes;
}

static long number_at(Arguments arguments, int index) {
  double number;
  napi_get_value_double(arguments.env, arguments.values[index], &number);
  return number;
}

static napi_value to_number(napi_env env, long number) {
  napi_value value;
  napi_create_double(env, number, &value);
  return value;
}

static void finalize(napi_env env, void *kernel, void *hint) {
  (void)env;
  (void)hint;
  stop_kernel(kernel);
  free(kernel);
}

static napi_value launch(napi_env env, napi_callback_info info) {
  Kernel *kernel = malloc(sizeof *kernel);
  int error = kernel == NULL ? ENOMEM : launch_kernel(kernel, bytes_at(arguments_of(env, info), 0).bytes);
  if (error != 0) {
    free(kernel);
    napi_throw_error(env, NULL, strerror(error));
    return NULL;
  }
  napi_value handle;
  napi_create_external(env, kernel, finalize, NULL, &handle);
  return handle;
}

static napi_value exchange(napi_env env, napi_callback_info info) {
  Arguments arguments = arguments_of(env, info);
  Kernel *kernel = kernel_in(arguments);
  Mailbox *mailbox = kernel->mailbox;
  size_t size = number_at(arguments, 2);
  if (mailbox == NULL || size > sizeof mailbox->commands) return to_number(env, -1);
  if (size > 0) {
    memcpy(mailbox->commands, bytes_at(arguments, 1).bytes, size);
    mailbox->command_size = size;
    pass_turn(kernel);
  }
  Awaited awaited = await_turn(kernel);
  if (awaited != TURN_CAME) return to_number(env, awaited);
  Bytes notices = bytes_at(arguments, 3);
  size = mailbox->notice_size;
  if (size > notices.size || size > sizeof mailbox->notices) return to_number(env, -1);
  memcpy(notices.bytes, mailbox->notices, size);
  return to_number(env, size);
}

static napi_value pid_of(napi_env env, napi_callback_info info) {
  return to_number(env, kernel_in(arguments_of(env, info))->pid);
}

static napi_value forks_of(napi_env env, napi_callback_info info) {
  Arguments arguments = arguments_of(env, info);
  const Mailbox *mailbox = kernel_in(arguments)->mailbox;
  Bytes pids = bytes_at(arguments, 1);
  size_t count = 0;
  for (size_t i = 0; mailbox != NULL && i < MAX_FORKS && count < pids.size / sizeof(int32_t); i++) {
    if (mailbox->forks[i] != 0) ((int32_t *)pids.bytes)[count++] = mailbox->forks[i];
  }
  return to_number(env, count);
}

static napi_value copy_reached(napi_env env, napi_callback_info info) {
  Arguments arguments = arguments_of(env, info);
  const Mailbox *mailbox = kernel_in(arguments)->mailbox;
  Bytes flags = bytes_at(arguments, 1);
  if (mailbox != NULL && flags.size <= sizeof mailbox->reached) memcpy(flags.bytes, mailbox->reached, flags.size);
  return NULL;
}

static napi_value reap(napi_env env, napi_callback_info info) {
  reap_processes(kernel_in(arguments_of(env, info)));
  return NULL;
}

static napi_value stop(napi_env env, napi_callback_info info) {
  stop_kernel(kernel_in(arguments_of(env, info)));
  return NULL;
}

static napi_value seek(napi_env env, napi_callback_info info) {
  Arguments arguments = arguments_of(env, info);
  return to_number(env, lseek(number_at(arguments, 0), number_at(arguments, 1), number_at(arguments, 2)));
}

static napi_value set_clock_trap(napi_env env, napi_callback_info info) {
  trap_clock(number_at(arguments_of(env, info), 0));
  return NULL;
}

static napi_value read_clock(napi_env env, napi_callback_info info) {
  (void)info;
  struct timespec time;
  // The function of this name would use `rdtsc`.
  syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
  return to_number(env, time.tv_sec * 1000000L + time.tv_nsec / 1000);
}

__attribute__((visibility("default"))) napi_value napi_register_module_v1(napi_env env, napi_value exports) {
  static const struct {
    const char *name;
    napi_callback function;
  } all[] = {{"launch", launch},
             {"exchange", exchange},
             {"pidOf", pid_of},
             {"forksOf", forks_of},
             {"reap", reap},
             {"stop", stop},
             {"seek", seek},
             {"copyReached", copy_reached},
             {"trapClock", set_clock_trap},
             {"readClock", read_clock}};
  for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
    napi_value function;
    napi_create_function(env, all[i].name, strlen(all[i].name), all[i].function, NULL, &function);
    napi_set_named_property(env, exports, all[i].name, function);
  }
  return exports;
}
