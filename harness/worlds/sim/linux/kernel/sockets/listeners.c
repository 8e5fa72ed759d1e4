// Listeners, and the connections that wait in their backlog.
#include "sockets.h"

// `net.core.somaxconn`.
#define MAX_BACKLOG 4096U

bool has_room_in_backlog(const Socket *listener) {
  return listener->queued <= listener->backlog;
}

Socket *queue_connection(Socket *listener, const Address *local, const Address *remote) {
  Socket *socket = create_socket(listener->family, listener->type, 0);
  socket->state = CONNECTED;
  socket->is_unaccepted = true;
  socket->local = *local;
  socket->remote = *remote;
  socket->sent_at = socket->received_at = now;
  if (is_internet(socket)) socket->options = listener->options;
  set_number_option(socket, SOL_SOCKET, SO_PASSCRED, option_of(listener, SOL_SOCKET, SO_PASSCRED));
  *(Socket **)buffer_extend(&listener->received, sizeof socket) = socket;
  listener->queued++;
  announce(&listener->file, READABLE);
  return socket;
}

static Socket *first_connection(const Socket *listener) {
  return *(Socket **)buffer_front(&listener->received);
}

static void drop_first_connection(Socket *listener) {
  ASSERT(listener->queued > 0 && listener->received.size == listener->queued * sizeof(Socket *));
  Socket *socket = first_connection(listener);
  buffer_drop(&listener->received, sizeof socket);
  listener->queued--;
  // The simulator counts the connections that it has brought.
  if (socket->id != 0) NOTIFY(NOTICE_ACCEPTED, listener->id);
  release_file(&socket->file);
  announce_room(listener);
}

void refuse_waiting_connections(Socket *listener) {
  while (listener->queued > 0) {
    first_connection(listener)->options.linger = (struct linger){.l_onoff = true};
    drop_first_connection(listener);
  }
}

static long begin_listening(Socket *socket) {
  if (socket->family == AF_UNIX) {
    if (!socket->is_bound) return -EINVAL;
    socket->peer_credentials = current_credentials();
  }
  if (socket->state != UNCONNECTED || bind_if_needed(socket) < 0) return -EINVAL;
  if (is_taken(socket, true)) return -EADDRINUSE;
  socket->state = LISTENING;
  // The simulator also learns of a listener on 127.0.0.1, so that it can explain why clients do not reach it.
  if (is_reachable_from_outside(socket) ||
      (is_internet(socket) && is_loopback(&socket->local) && !socket->local.is_ipv6))
    attach_to_network(socket);
  return 0;
}

SYSCALL(listen, int descriptor, unsigned backlog) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (socket->type == SOCK_DGRAM) return -EOPNOTSUPP;
  if (socket->state != LISTENING) error = begin_listening(socket);
  if (error < 0) return error;
  socket->backlog = MIN(backlog, MAX_BACKLOG);
  if (socket->id != 0) {
    NOTIFY(NOTICE_LISTEN, socket->id, socket->local.ip, socket->local.port, socket->backlog, current->process->id);
  }
  announce_room(socket);
  return 0;
}

SYSCALL(accept4, int descriptor, void *address, socklen_t *size, int flags) {
  Socket *listener;
  long error = use_socket(descriptor, &listener);
  if (error < 0) return error;
  if (flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) return -EINVAL;
  if (listener->type == SOCK_DGRAM) return -EOPNOTSUPP;
  Deadline deadline = deadline_of(listener->options.receive_timeout);
  while (listener->state == LISTENING && listener->queued == 0) {
    error = await_file(&listener->file, 0, deadline);
    if (error < 0) return error;
  }
  if (listener->state != LISTENING) return -EINVAL;
  Socket *socket = first_connection(listener);
  error = write_address(socket, &socket->remote, address, size);
  if (error < 0) return error;
  // Without a free descriptor, the connection stays in the backlog.
  socket->file.references++;
  long result = install(&socket->file, flags);
  if (result < 0) return result;
  socket->file.flags |= flags & SOCK_NONBLOCK;
  socket->is_unaccepted = false;
  drop_first_connection(listener);
  return result;
}

SYSCALL(accept, int descriptor, void *address, socklen_t *size) {
  return sys_accept4(descriptor, address, size, 0);
}
