// The functions that JavaScript calls. `../../addon.ts` documents them.
#include "../common/landlock.h"
#include "node-api.h"
#include "server.h"
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_ARGUMENTS = 6 };
enum { FLAG_ENDED = 1, FLAG_RESET = 2, FLAG_CONGESTED = 4 };

typedef struct {
  napi_env env;
  napi_value values[MAX_ARGUMENTS];
} Call;

typedef struct {
  char *data;
  size_t size;
} Bytes;

// The start of the buffer that `step` fills. Events follow.
typedef struct {
  double deadline;
  int32_t result, exit_code, exit_signal, events_size;
} Report;

static Call read_call(napi_env env, napi_callback_info info) {
  Call call = {.env = env};
  napi_get_cb_info(env, info, &(size_t){MAX_ARGUMENTS}, call.values, NULL, NULL);
  return call;
}

static int64_t integer_at(const Call *call, int index) {
  double value = 0;
  napi_get_value_double(call->env, call->values[index], &value);
  return value;
}

static Bytes bytes_at(const Call *call, int index) {
  Bytes bytes = {};
  napi_get_buffer_info(call->env, call->values[index], (void **)&bytes.data, &bytes.size);
  return bytes;
}

static Server *server_of(const Call *call) {
  void *server = NULL;
  napi_get_value_external(call->env, call->values[0], &server);
  return server;
}

static napi_value number(napi_env env, double value) {
  napi_value result;
  napi_create_double(env, value, &result);
  return result;
}

// Splits strings that each end in NUL. The caller frees the list.
static char **split_strings(Bytes bytes) {
  char **list = calloc(bytes.size + 1, sizeof(char *)), **next = list;
  for (char *text = bytes.data; text < bytes.data + bytes.size; text += strlen(text) + 1) *next++ = text;
  return list;
}

// Also runs when a worker thread is terminated.
static void finalize(napi_env env, void *server, void *hint) {
  kill_server(server);
  free(server);
}

static napi_value js_landlock_version(napi_env env, napi_callback_info info) { return number(env, landlock_version()); }

static napi_value js_launch(napi_env env, napi_callback_info info) {
  Call call = read_call(env, info);
  Launch launch = {
      .arguments = split_strings(bytes_at(&call, 0)),
      .environment = split_strings(bytes_at(&call, 1)),
      .folder = bytes_at(&call, 2).data,
      .library = bytes_at(&call, 3).data,
      .user = integer_at(&call, 4),
      .seed = integer_at(&call, 5),
  };
  Server *server = malloc(sizeof(Server));
  int error = launch_server(server, &launch);
  free(launch.arguments);
  free(launch.environment);
  napi_value handle = NULL;
  if (error == 0) {
    napi_create_external(env, server, finalize, NULL, &handle);
  } else {
    free(server);
    napi_throw_error(env, NULL, strerror(error));
  }
  return handle;
}

static napi_value js_kill(napi_env env, napi_callback_info info) {
  Call call = read_call(env, info);
  kill_server(server_of(&call));
  return NULL;
}

static napi_value js_signal(napi_env env, napi_callback_info info) {
  Call call = read_call(env, info);
  send_signal(server_of(&call)->kernel, 0, integer_at(&call, 1));
  return NULL;
}

static napi_value js_connect(napi_env env, napi_callback_info info) {
  Call call = read_call(env, info);
  Kernel *kernel = server_of(&call)->kernel;
  File *listener = &kernel->files[integer_at(&call, 1)];
  int id = create_file(kernel, FILE_CONNECTION);
  if (id == 0) return number(env, 0);
  kernel->files[id].local = (Endpoint){integer_at(&call, 2), listener->local.port};
  kernel->files[id].remote = (Endpoint){integer_at(&call, 3), integer_at(&call, 4)};
  File *last = listener;
  while (last->next != 0) last = &kernel->files[last->next];
  last->next = id;
  wake_all(kernel, &listener->watchers);
  return number(env, id);
}

static napi_value js_deliver(napi_env env, napi_callback_info info) {
  Call call = read_call(env, info);
  Bytes bytes = bytes_at(&call, 2);
  return number(env, append_input(server_of(&call)->kernel, integer_at(&call, 1), bytes.data, bytes.size));
}

static napi_value js_set_flags(napi_env env, napi_callback_info info) {
  Call call = read_call(env, info);
  Kernel *kernel = server_of(&call)->kernel;
  File *file = &kernel->files[integer_at(&call, 1)];
  int flags = integer_at(&call, 2);
  file->has_ended = flags & FLAG_ENDED;
  file->is_reset = flags & FLAG_RESET;
  file->is_congested = flags & FLAG_CONGESTED;
  wake_all(kernel, &file->watchers);
  return NULL;
}

// Moves new output into an event at `target`, and returns the event's size.
static size_t take_log(Server *server, char *target, size_t capacity) {
  ssize_t size = pread(server->log, target + sizeof(Event), capacity - sizeof(Event), server->log_position);
  if (size <= 0) return 0;
  server->log_position += size;
  bool is_all = (size_t)size < capacity - sizeof(Event);
  if (is_all && ftruncate(server->log, 0) == 0) server->log_position = 0;
  memcpy(target, &(Event){.kind = EVENT_LOG, .size = size}, sizeof(Event));
  return sizeof(Event) + size;
}

static napi_value js_step(napi_env env, napi_callback_info info) {
  Call call = read_call(env, info);
  Server *server = server_of(&call);
  Kernel *kernel = server->kernel;
  kernel->monotonic = integer_at(&call, 1);
  kernel->wall = integer_at(&call, 2);
  Bytes buffer = bytes_at(&call, 4);
  Report report = {.result = step_server(server, integer_at(&call, 3))};
  char *events = buffer.data + sizeof report;
  report.events_size = take_log(server, events, buffer.size - sizeof report - OUTBOX_SIZE);
  if (report.result != STEP_HUNG) {
    memcpy(events + report.events_size, kernel->outbox, kernel->outbox_size);
    report.events_size += kernel->outbox_size;
    kernel->outbox_size = 0;
    wake_all(kernel, &kernel->outbox_watchers);
    Micros deadline = next_deadline(kernel);
    report.deadline = deadline == NEVER ? __builtin_inf() : deadline;
  }
  if (WIFSIGNALED(server->status)) report.exit_signal = WTERMSIG(server->status);
  else report.exit_code = WEXITSTATUS(server->status);
  memcpy(buffer.data, &report, sizeof report);
  return NULL;
}

__attribute__((visibility("default"))) napi_value napi_register_module_v1(napi_env env, napi_value exports) {
  static const struct {
    const char *name;
    napi_callback call;
  } functions[] = {
      {"launch", js_launch},   {"kill", js_kill},          {"signal", js_signal}, {"connect", js_connect},
      {"deliver", js_deliver}, {"setFlags", js_set_flags}, {"step", js_step}, {"landlockVersion", js_landlock_version},
  };
  for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
    napi_value function;
    napi_create_function(env, functions[i].name, strlen(functions[i].name), functions[i].call, NULL, &function);
    napi_set_named_property(env, exports, functions[i].name, function);
  }
  return exports;
}
