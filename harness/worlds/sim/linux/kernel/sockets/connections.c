// Opens and closes connections.
#include "sockets.h"
#include <netinet/tcp.h>

// `net.ipv4.tcp_syn_retries`. The first one follows after a second, and each later one after twice the time.
#define MAX_SYN_RETRIES 6
// The user timeout counts from the first probe of a closed window.
#define FIRST_PROBE_MS 200

void join(Socket *one, Socket *other) {
  one->peer = other;
  other->peer = one;
  one->state = other->state = CONNECTED;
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
  ASSERT(peer->peer == socket);
  socket->peer = peer->peer = NULL;
  disarm_timer(&socket->window_timer);
  disarm_timer(&peer->window_timer);
  if (socket->family == AF_UNIX) {
    fail_connection(peer, resets ? ECONNRESET : 0);
  } else if (resets && !(socket->is_write_shut && peer->is_write_shut)) {
    fail_connection(peer, socket->is_write_shut ? EPIPE : ECONNRESET);
  } else {
    receive_end(peer);
  }
}

static void give_up_window(void *owner, long expirations) {
  (void)expirations;
  leave_peer(owner, true);
  fail_connection(owner, ETIMEDOUT);
}

void watch_window(Socket *sender) {
  if (sender->peer == NULL || sender->type != SOCK_STREAM || !is_internet(sender)) return;
  long timeout_ms = option_of(sender, IPPROTO_TCP, TCP_USER_TIMEOUT);
  if (timeout_ms == 0 || !sender->peer->is_receive_buffer_full) {
    disarm_timer(&sender->window_timer);
  } else if (!sender->window_timer.is_armed) {
    long delay_ms = FIRST_PROBE_MS + timeout_ms;
    struct itimerspec delay = {.it_value = {.tv_sec = delay_ms / 1000, .tv_nsec = delay_ms % 1000 * (SECOND / 1000)}};
    sender->window_timer = (Timer){.fire = give_up_window, .owner = sender};
    set_timer(&sender->window_timer, CLOCK_MONOTONIC, 0, delay, NULL);
  }
}

void disconnect(Socket *socket) {
  if (socket->state == LISTENING) refuse_waiting_connections(socket);
  const struct linger *linger = &socket->options.linger;
  bool aborts = linger->l_onoff && linger->l_linger == 0 && (is_internet(socket) || socket->is_unaccepted);
  bool resets = socket->received.size > 0 || aborts;
  if (socket->peer != NULL && socket->type != SOCK_DGRAM) leave_peer(socket, resets);
  detach_from_network(socket, resets);
  disarm_timer(&socket->syn_timer);
  socket->state = UNCONNECTED;
  socket->is_read_shut = socket->is_write_shut = socket->has_peer_ended = false;
  announce_room(socket);
}

static void connect_locally(Socket *socket);

static void repeat_syn(void *owner, long expirations) {
  Socket *socket = owner;
  socket->syn_retries += expirations;
  if (socket->syn_retries > MAX_SYN_RETRIES) {
    fail_connection(socket, ETIMEDOUT);
  } else {
    connect_locally(socket);
  }
}

static void connect_locally(Socket *socket) {
  long error = find_receiver(socket, &socket->local, &socket->remote) == NULL ? -ECONNREFUSED : bind_if_needed(socket);
  if (error < 0) {
    fail_connection(socket, -error);
    return;
  }
  // Only now does the socket have the port that chooses among several listeners.
  Address source = source_for(socket, &socket->remote);
  Socket *listener = find_receiver(socket, &source, &socket->remote);
  if (has_room_in_backlog(listener)) {
    join(socket, queue_connection(listener, &socket->remote, &source));
    announce(&socket->file, WRITABLE);
    return;
  }
  socket->syn_timer = (Timer){.fire = repeat_syn, .owner = socket};
  struct itimerspec delay = {.it_value = {.tv_sec = 1L << socket->syn_retries}};
  set_timer(&socket->syn_timer, CLOCK_MONOTONIC, 0, delay, NULL);
}

static void begin_tcp(Socket *socket) {
  socket->state = CONNECTING;
  socket->is_connect_unreported = true;
  socket->sent_at = socket->received_at = now;
  socket->syn_retries = 0;
  if (is_loopback(&socket->remote) || is_loopback(&socket->local)) {
    connect_locally(socket);
    return;
  }
  attach_to_network(socket);
  NOTIFY(NOTICE_CONNECT, socket->id, socket->remote.ip, socket->remote.port, socket->is_bound ? socket->local.port : 0);
  socket->local.port = await_result(ask_simulator());
  apply_keep_alive(socket);
}

static void forget_connection(Socket *socket) {
  disconnect(socket);
  if (!socket->is_bound) socket->local.port = 0;
}

long connect_tcp(Socket *socket, const Address *address, int flags) {
  bool is_first_call = socket->state == UNCONNECTED;
  if (is_first_call) {
    socket->remote = *address;
    begin_tcp(socket);
    if ((socket->file.flags & O_NONBLOCK) || (flags & MSG_DONTWAIT)) return -EINPROGRESS;
  }
  if (!socket->is_connect_unreported) return -EISCONN;
  Deadline deadline = deadline_of(socket->options.send_timeout);
  while (socket->state == CONNECTING) {
    long error = await_file(&socket->file, flags, deadline);
    if (error == -EAGAIN) return is_first_call ? -EINPROGRESS : -EALREADY;
    if (error < 0) return error;
  }
  socket->is_connect_unreported = false;
  if (socket->state == CONNECTED) return 0;
  forget_connection(socket);
  return socket->error != 0 ? take_error(socket) : -ECONNABORTED;
}

// A datagram socket keeps a port that was chosen for it, whereas Linux would choose another at the next send.
static long dissolve(Socket *socket) {
  if (socket->type == SOCK_DGRAM) {
    socket->state = UNCONNECTED;
    socket->peer = NULL;
    return 0;
  }
  if (!is_internet(socket)) return -EINVAL;
  if (socket->state == CONNECTED) socket->error = ECONNRESET;
  struct linger linger = socket->options.linger;
  socket->options.linger = (struct linger){.l_onoff = true};
  forget_connection(socket);
  socket->options.linger = linger;
  buffer_free(&socket->received);
  socket->is_send_buffer_full = socket->is_receive_buffer_full = false;
  announce(&socket->file, ANY_EVENT);
  return 0;
}

SYSCALL(connect, int descriptor, const struct sockaddr *given, socklen_t size) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (size >= sizeof(sa_family_t) && given != NULL && given->sa_family == AF_UNSPEC) return dissolve(socket);
  Address address;
  error = read_destination(socket, given, size, &address);
  if (error < 0) return error;
  if (socket->family == AF_UNIX) return connect_unix(socket, &address);
  if (socket->type == SOCK_STREAM) return connect_tcp(socket, &address, 0);
  error = bind_if_needed(socket);
  if (error < 0) return error;
  socket->remote = address;
  socket->state = CONNECTED;
  return 0;
}

static void shut_writing(Socket *socket) {
  socket->is_write_shut = true;
  if (socket->type == SOCK_DGRAM) return;
  if (socket->peer != NULL) receive_end(socket->peer);
  if (socket->id != 0) NOTIFY(NOTICE_END, socket->id);
}

static void shut_reading(Socket *socket) {
  socket->is_read_shut = true;
  announce_room(socket);
  if (socket->family != AF_UNIX || socket->type == SOCK_DGRAM || socket->peer == NULL) return;
  socket->peer->is_write_shut = true;
  announce(&socket->peer->file, ANY_EVENT);
}

SYSCALL(shutdown, int descriptor, unsigned how) {
  Socket *socket;
  long error = use_socket(descriptor, &socket);
  if (error < 0) return error;
  if (how > SHUT_RDWR) return -EINVAL;
  if (socket->family == AF_NETLINK) return -EOPNOTSUPP;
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
