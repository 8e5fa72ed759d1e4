// The bytes of TCP and Unix streams. A reader that falls behind stops its sender.
#include "sockets.h"

#define SEND_PIECE ((size_t)64 << 10)

bool has_room_in_stream(const Socket *socket) {
  return !(socket->peer != NULL ? socket->peer->is_receive_buffer_full : socket->is_send_buffer_full);
}

// Inside this machine, one buffer stands for those of both ends. Unlike Linux, it charges nothing for each write.
static size_t capacity_of(const Socket *receiver) {
  size_t own = receiver->options.receive_size;
  if (receiver->peer == NULL) return own;
  return MAX(receiver->peer->options.send_size, is_internet(receiver) ? own : 0);
}

void update_receive_window(Socket *socket) {
  bool is_full = socket->received.size >= capacity_of(socket);
  if (is_full == socket->is_receive_buffer_full) return;
  socket->is_receive_buffer_full = is_full;
  if (socket->id != 0) NOTIFY(NOTICE_SET_READING, socket->id, !is_full);
  if (socket->peer != NULL) watch_window(socket->peer);
  if (socket->peer != NULL && !is_full) announce(&socket->peer->file, WRITABLE);
}

static bool give_received(Socket *socket, Transfer *transfer, Envelope *envelope, size_t size) {
  // With MSG_TRUNC, TCP discards the bytes.
  if (is_internet(socket) && (transfer->flags & MSG_TRUNC)) {
    transfer->done += size;
    transfer->left -= size;
  } else if (!give_bytes(transfer, buffer_front(&socket->received), size)) {
    return false;
  }
  detach(socket, envelope, size, transfer->flags & MSG_PEEK);
  if (transfer->flags & MSG_PEEK) return true;
  buffer_drop(&socket->received, size);
  socket->bytes_read += size;
  update_receive_window(socket);
  return true;
}

// TCP lets a thread wait until it can peek at all that it wants.
static long await_all(Socket *socket, const Transfer *transfer, Deadline deadline) {
  while (socket->received.size < transfer->left && !socket->is_read_shut && !socket->is_receive_buffer_full) {
    long error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return socket->received.size > 0 ? 0 : error;
  }
  return 0;
}

long read_stream(Socket *socket, Transfer *transfer, Envelope *envelope) {
  if (socket->state == UNCONNECTED || socket->state == LISTENING) return is_internet(socket) ? -ENOTCONN : -EINVAL;
  int mode = transfer->flags & (MSG_WAITALL | MSG_PEEK);
  Deadline deadline = deadline_of(socket->options.receive_timeout);
  long error = mode == (MSG_WAITALL | MSG_PEEK) && is_internet(socket) ? await_all(socket, transfer, deadline) : 0;
  if (error < 0) return error;
  for (;;) {
    if (socket->received.size > 0) {
      size_t size = MIN(transfer->left, readable_at_once(socket, envelope));
      bool leaves_some = size < socket->received.size;
      if (!give_received(socket, transfer, envelope, size)) return done_or(transfer, -EFAULT);
      if (transfer->left == 0 || mode != MSG_WAITALL || leaves_some || envelope->rights != NULL) return transfer->done;
    }
    // EPIPE stands for a reset after the peer's FIN, which only a write reports.
    if (transfer->done == 0 && socket->error != 0 && socket->error != EPIPE) return take_error(socket);
    if (socket->is_read_shut) return transfer->done;
    error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return done_or(transfer, error);
  }
}

static bool send_piece(Socket *socket, Transfer *transfer, Envelope *envelope) {
  size_t size = MIN(transfer->left, SEND_PIECE);
  Socket *peer = socket->peer;
  if (peer != NULL) {
    size = MIN(size, capacity_of(peer));
    if (!take_into_buffer(transfer, &peer->received, size)) return false;
    attach(peer, envelope, size);
    peer->received_at = now;
    update_receive_window(peer);
    announce(&peer->file, READABLE);
  } else if (socket->id != 0) {
    if (!take_into_notice(transfer, NOTICE_SEND, VALUES(socket->id), size)) return false;
    flush_if_large();
  } else {
    // The peer on loopback has closed its socket, and answers with a reset.
    transfer->done += size;
    transfer->left -= size;
    fail_connection(socket, EPIPE);
  }
  socket->bytes_sent += size;
  socket->sent_at = now;
  return true;
}

static long fail_write(Socket *socket, const Transfer *transfer) {
  if (transfer->done > 0) return transfer->done;
  if (!is_internet(socket)) return socket->state == CONNECTED ? broken_pipe(transfer) : -ENOTCONN;
  long error = take_error(socket);
  return error == 0 || error == -EPIPE ? broken_pipe(transfer) : error;
}

long write_stream(Socket *socket, Transfer *transfer, Envelope *envelope) {
  Deadline deadline = deadline_of(socket->options.send_timeout);
  if (socket->family == AF_UNIX) add_credentials(socket, socket->peer, envelope);
  for (;;) {
    bool is_open = socket->state == CONNECTED || socket->state == CONNECTING;
    if (!is_open || socket->is_write_shut) return fail_write(socket, transfer);
    if (transfer->left == 0) return transfer->done;
    if (socket->state == CONNECTED && has_room_in_stream(socket)) {
      if (!send_piece(socket, transfer, envelope)) return done_or(transfer, -EFAULT);
      continue;
    }
    long error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return done_or(transfer, error);
  }
}
