// The messages of UDP, netlink and Unix sockets.
#include "sockets.h"

#define MAX_UDP_SIZE 65507
// 127.0.0.11, as in Docker. The simulator answers.
#define NAME_SERVER 0x7f00000b

// Precedes each message in a socket's buffer.
typedef struct {
  Address source;
  size_t size;
} Header;

static Header first_header(const Socket *socket) {
  Header header;
  memcpy(&header, buffer_front(&socket->received), sizeof header);
  return header;
}

size_t next_datagram_size(const Socket *socket) {
  return socket->received.size == 0 ? 0 : first_header(socket).size;
}

long read_datagram(Socket *socket, Transfer *transfer) {
  if (socket->type == SOCK_SEQPACKET && socket->state != CONNECTED) return -ENOTCONN;
  Deadline deadline = deadline_of(socket->receive_timeout);
  while (socket->received.size == 0 && socket->error == 0) {
    if (socket->is_read_shut) return 0;
    long error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return error;
  }
  if (socket->error != 0) return take_error(socket);

  Header header = first_header(socket);
  const uint8_t *bytes = (uint8_t *)buffer_front(&socket->received) + sizeof header;
  transfer->is_truncated = header.size > transfer->left;
  if (!give_bytes(transfer, bytes, MIN(header.size, transfer->left))) return -EFAULT;
  if (transfer->address != NULL) *transfer->address = header.source;
  if (!(transfer->flags & MSG_PEEK)) buffer_drop(&socket->received, sizeof header + header.size);
  update_receive_window(socket);
  return transfer->flags & MSG_TRUNC ? header.size : transfer->done;
}

static bool drops(const Socket *receiver, const Address *source) {
  if (!is_internet(receiver)) return false;
  bool is_stranger = source->ip != receiver->remote.ip || source->port != receiver->remote.port;
  return receiver->is_receive_buffer_full || (receiver->state == CONNECTED && is_stranger);
}

long deliver_datagram(Socket *receiver, const Address *source, Transfer *transfer) {
  Header header = {*source, transfer->left};
  if (drops(receiver, source)) return header.size;
  memcpy(buffer_extend(&receiver->received, sizeof header), &header, sizeof header);
  if (!take_into_buffer(transfer, &receiver->received, header.size)) {
    receiver->received.size -= sizeof header;
    return -EFAULT;
  }
  update_receive_window(receiver);
  announce(&receiver->file, READABLE);
  return header.size;
}

static long send_to_simulator(Transfer *transfer, Notice type, Values values) {
  if (!take_into_notice(transfer, type, values, transfer->left)) return -EFAULT;
  flush_if_large();
  return transfer->done;
}

// A program may expect the answer as soon as the call returns.
static long send_netlink(Socket *socket, Transfer *transfer) {
  long result = send_to_simulator(transfer, NOTICE_NETLINK, VALUES(socket->id, socket->local.port));
  NOTIFY(NOTICE_FLUSH, 0);
  ask_simulator();
  return result;
}

static long send_udp(Socket *socket, const Address *to, Transfer *transfer) {
  if (to->port == 0) return -EINVAL;
  if (!is_loopback(to) || to->ip == NAME_SERVER) {
    return send_to_simulator(transfer, NOTICE_SEND_TO, VALUES(socket->id, to->ip, to->port));
  }
  Socket *receiver = find_receiver(socket, to);
  Address source = source_for(socket, to);
  if (receiver != NULL) return deliver_datagram(receiver, &source, transfer);
  if (socket->state == CONNECTED) {
    socket->error = ECONNREFUSED;
    announce(&socket->file, POLLERR);
  }
  return transfer->left;
}

static long send_unix(Socket *socket, const Address *to, Transfer *transfer) {
  Deadline deadline = deadline_of(socket->send_timeout);
  while (!has_room_to_send(socket)) {
    long error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return error;
  }
  if (socket->is_write_shut) return -EPIPE;
  Socket *receiver = socket->peer != NULL ? socket->peer : find_receiver(socket, to);
  return receiver == NULL ? -ECONNREFUSED : deliver_datagram(receiver, &socket->local, transfer);
}

long write_datagram(Socket *socket, Transfer *transfer) {
  if (transfer->left > (is_internet(socket) ? MAX_UDP_SIZE : RECEIVE_BUFFER_SIZE)) return -EMSGSIZE;
  long error = socket->error != 0 ? take_error(socket) : bind_if_needed(socket);
  if (error < 0) return error;
  if (socket->family == AF_NETLINK) return send_netlink(socket, transfer);
  if (transfer->address == NULL && socket->state != CONNECTED) return is_internet(socket) ? -EDESTADDRREQ : -ENOTCONN;
  if (socket->is_write_shut) return -EPIPE;
  const Address *to = transfer->address != NULL ? transfer->address : &socket->remote;
  return is_internet(socket) ? send_udp(socket, to, transfer) : send_unix(socket, to, transfer);
}
