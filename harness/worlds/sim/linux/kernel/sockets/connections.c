// Opens and closes connections.
#include "sockets.h"

void join(Socket *one, Socket *other) {
  one->peer = other;
  other->peer = one;
  one->state = other->state = CONNECTED;
}

Socket *queue_connection(Socket *listener, const Address *local, const Address *remote) {
  Socket *socket = create_socket(listener->family, listener->type, 0);
  socket->state = CONNECTED;
  socket->local = *local;
  socket->remote = *remote;
  socket->sent_at = socket->received_at = now;
  if (is_internet(socket)) {
    memcpy(socket->options, listener->options, sizeof socket->options);
    socket->linger = listener->linger;
    socket->receive_timeout = listener->receive_timeout;
    socket->send_timeout = listener->send_timeout;
  }
  *(Socket **)buffer_extend(&listener->received, sizeof socket) = socket;
  announce(&listener->file, READABLE);
  return socket;
}

static Socket *take_connection(Socket *listener) {
  Socket *socket = *(Socket **)buffer_front(&listener->received);
  buffer_drop(&listener->received, sizeof socket);
  return socket;
}

void fail_connection(Socket *socket, int error) {
  if (is_internet(socket)) socket->state = DISCONNECTED;
  socket->error = error;
  socket->is_write_shut = true;
  receive_end(socket);
}

void receive_end(Socket *socket) {
  socket->is_read_shut = socket->has_peer_ended = true;
  announce(&socket->file, ANY_EVENT);
}

static void leave_peer(Socket *socket, bool resets) {
  Socket *peer = socket->peer;
  socket->peer = peer->peer = NULL;
  if (socket->type == SOCK_DGRAM) {
    announce(&peer->file, WRITABLE);
  } else if (socket->family == AF_UNIX) {
    fail_connection(peer, resets ? ECONNRESET : 0);
  } else if (resets && !(socket->is_write_shut && peer->is_write_shut)) {
    fail_connection(peer, socket->is_write_shut ? EPIPE : ECONNRESET);
  } else {
    receive_end(peer);
  }
}

void disconnect(Socket *socket) {
  while (socket->state == LISTENING && socket->received.size > 0) {
    Socket *waiting = take_connection(socket);
    waiting->linger = (struct linger){.l_onoff = true};
    release_file(&waiting->file);
  }
  bool resets = socket->received.size > 0 || (socket->linger.l_onoff && socket->linger.l_linger == 0);
  if (socket->peer != NULL) leave_peer(socket, resets);
  detach_from_network(socket, resets);
  socket->state = UNCONNECTED;
  socket->is_read_shut = socket->is_write_shut = socket->has_peer_ended = false;
}

static long connect_locally(Socket *socket) {
  Socket *listener = find_receiver(socket, &socket->remote);
  if (listener == NULL) return -ECONNREFUSED;
  long error = bind_if_needed(socket);
  if (error < 0) return error;
  if (socket->family == AF_UNIX) socket->remote = listener->local;
  Address source = source_for(socket, &socket->remote);
  join(socket, queue_connection(listener, &socket->remote, &source));
  announce(&socket->file, WRITABLE);
  return 0;
}

static void begin_tcp(Socket *socket) {
  socket->is_connect_unreported = true;
  socket->sent_at = socket->received_at = now;
  if (is_loopback(&socket->remote)) {
    long error = connect_locally(socket);
    if (error < 0) fail_connection(socket, -error);
    return;
  }
  socket->state = CONNECTING;
  attach_to_network(socket);
  NOTIFY(NOTICE_CONNECT, socket->id, socket->remote.ip, socket->remote.port);
  long port = await_result(ask_simulator());
  if (!socket->is_bound) socket->local.port = port;
}

static long connect_tcp(Socket *socket, const Address *address) {
  bool is_first_call = socket->state == UNCONNECTED;
  if (is_first_call) {
    socket->remote = *address;
    begin_tcp(socket);
    if (socket->file.flags & O_NONBLOCK) return -EINPROGRESS;
  }
  if (!socket->is_connect_unreported) return -EISCONN;
  Deadline deadline = deadline_of(socket->send_timeout);
  while (socket->state == CONNECTING) {
    long error = await_file(&socket->file, 0, deadline);
    if (error == -EAGAIN) return is_first_call ? -EINPROGRESS : -EALREADY;
    if (error < 0) return error;
  }
  socket->is_connect_unreported = false;
  if (socket->state == CONNECTED) return 0;
  disconnect(socket);
  if (!socket->is_bound) socket->local.port = 0;
  return socket->error != 0 ? take_error(socket) : -ECONNABORTED;
}

static long connect_datagrams(Socket *socket, const Address *address) {
  if (socket->family == AF_UNIX && find_receiver(socket, address) == NULL) return -ECONNREFUSED;
  socket->remote = *address;
  socket->state = CONNECTED;
  return bind_if_needed(socket);
}

SYSCALL(connect, int descriptor, const struct sockaddr *given, socklen_t size) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (socket->type == SOCK_DGRAM && given != NULL && given->sa_family == AF_UNSPEC) {
    socket->state = UNCONNECTED;
    return 0;
  }
  Address address;
  error = read_destination(socket, given, size, &address);
  if (error < 0) return error;
  if (socket->type == SOCK_DGRAM) return connect_datagrams(socket, &address);
  if (is_internet(socket)) return connect_tcp(socket, &address);
  if (socket->state != UNCONNECTED) return socket->state == LISTENING ? -EINVAL : -EISCONN;
  socket->remote = address;
  return connect_locally(socket);
}

SYSCALL(accept4, int descriptor, void *address, socklen_t *size, int flags) {
  Socket *listener;
  long error = use_socket(descriptor, &listener);
  if (error < 0) return error;
  if (flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) return -EINVAL;
  if (listener->type == SOCK_DGRAM) return -EOPNOTSUPP;
  Deadline deadline = deadline_of(listener->receive_timeout);
  while (listener->state == LISTENING && listener->received.size == 0) {
    error = await_file(&listener->file, 0, deadline);
    if (error < 0) return error;
  }
  if (listener->state != LISTENING) return -EINVAL;
  Socket *socket = take_connection(listener);
  socket->file.flags |= flags & SOCK_NONBLOCK;
  write_address(socket, &socket->remote, address, size);
  return install(&socket->file, flags);
}

SYSCALL(accept, int descriptor, void *address, socklen_t *size) {
  return sys_accept4(descriptor, address, size, 0);
}

static void shut_writing(Socket *socket) {
  socket->is_write_shut = true;
  if (socket->type == SOCK_DGRAM) return;
  if (socket->peer != NULL) receive_end(socket->peer);
  if (socket->id != 0) NOTIFY(NOTICE_END, socket->id);
}

static void shut_reading(Socket *socket) {
  socket->is_read_shut = true;
  if (socket->family != AF_UNIX || socket->peer == NULL) return;
  socket->peer->is_write_shut = true;
  announce(&socket->peer->file, ANY_EVENT);
}

SYSCALL(shutdown, int descriptor, unsigned how) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (how > SHUT_RDWR) return -EINVAL;
  if (socket->state == LISTENING || socket->state == CONNECTING) {
    if (how != SHUT_WR) disconnect(socket);
  } else {
    if (socket->state != CONNECTED && is_internet(socket)) error = -ENOTCONN;
    // In spite of the error, this wakes a thread that waits for a datagram.
    if (error < 0 && socket->type != SOCK_DGRAM) return error;
    if (how != SHUT_WR) shut_reading(socket);
    if (how != SHUT_RD) shut_writing(socket);
  }
  announce(&socket->file, ANY_EVENT);
  return error;
}
