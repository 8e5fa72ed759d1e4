// The bytes of TCP and Unix streams. A reader that falls behind stops its sender.
#include "sockets.h"

#define SEND_PIECE ((size_t)64 << 10)

bool has_room_to_send(const Socket *socket) {
  return !(socket->peer != NULL ? socket->peer->is_receive_buffer_full : socket->is_send_buffer_full);
}

void update_receive_window(Socket *socket) {
  bool is_full = socket->received.size >= RECEIVE_BUFFER_SIZE;
  if (is_full == socket->is_receive_buffer_full) return;
  socket->is_receive_buffer_full = is_full;
  if (socket->id != 0 && socket->type == SOCK_STREAM) NOTIFY(NOTICE_SET_READING, socket->id, !is_full);
  if (socket->peer != NULL && !is_full) announce(&socket->peer->file, WRITABLE);
}

static bool give_received(Socket *socket, Transfer *transfer) {
  size_t unread = socket->received.size;
  drop_passed_rights(socket);
  limit_to_rights(socket, transfer);
  if (!give_from_buffer(transfer, &socket->received)) return false;
  socket->bytes_read += unread - socket->received.size;
  update_receive_window(socket);
  return true;
}

long read_stream(Socket *socket, Transfer *transfer) {
  if (socket->state == UNCONNECTED || socket->state == LISTENING) return is_internet(socket) ? -ENOTCONN : -EINVAL;
  bool wants_all = (transfer->flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL;
  Deadline deadline = deadline_of(socket->receive_timeout);
  for (;;) {
    if (socket->received.size > 0) {
      if (!give_received(socket, transfer)) return done_or(transfer, -EFAULT);
      if (transfer->left == 0 || !wants_all) return transfer->done;
    }
    // EPIPE stands for a reset after the peer's FIN, which only a write reports.
    if (transfer->done == 0 && socket->error != 0 && socket->error != EPIPE) return take_error(socket);
    if (socket->is_read_shut) return transfer->done;
    long error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return done_or(transfer, error);
  }
}

static bool send_piece(Socket *socket, Transfer *transfer) {
  size_t size = MIN(transfer->left, SEND_PIECE);
  Socket *peer = socket->peer;
  if (peer != NULL) {
    if (!take_into_buffer(transfer, &peer->received, size)) return false;
    queue_rights(peer, transfer, size);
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

long write_stream(Socket *socket, Transfer *transfer) {
  Deadline deadline = deadline_of(socket->send_timeout);
  for (;;) {
    bool is_open = socket->state == CONNECTED || socket->state == CONNECTING;
    if (!is_open || socket->is_write_shut) return fail_write(socket, transfer);
    if (transfer->left == 0) return transfer->done;
    if (socket->state == CONNECTED && has_room_to_send(socket)) {
      if (!send_piece(socket, transfer)) return done_or(transfer, -EFAULT);
      continue;
    }
    long error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return done_or(transfer, error);
  }
}
