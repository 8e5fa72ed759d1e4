// The messages of UDP, netlink and Unix sockets.
#include "sockets.h"
#include <linux/netlink.h>

#define MAX_UDP_SIZE 65507
#define MAX_UDP_SIZE_IN_IPV6 65527
#define MAX_SEGMENTS 64
// 127.0.0.11, as in Docker. The simulator answers.
#define NAME_SERVER 0x7f00000b
// `net.unix.max_dgram_qlen`.
#define MAX_UNIX_QUEUE 10
// What Linux charges to a Unix socket's send buffer for each message, and keeps free in it.
#define MESSAGE_COST 768
#define RESERVE 32

// Precedes each message in a socket's buffer.
typedef struct {
  Address source;
  Route route;
  size_t size;
} Header;

static Header first_header(const Socket *socket) {
  Header header;
  memcpy(&header, buffer_front(&socket->received), sizeof header);
  return header;
}

size_t next_datagram_size(const Socket *socket) {
  return socket->queued == 0 ? 0 : first_header(socket).size;
}

long read_datagram(Socket *socket, Transfer *transfer, Envelope *envelope) {
  if (socket->type == SOCK_SEQPACKET && socket->state != CONNECTED) return -ENOTCONN;
  Deadline deadline = deadline_of(socket->options.receive_timeout);
  while (socket->queued == 0 && socket->error == 0) {
    if (socket->is_read_shut) return 0;
    long error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return error;
  }
  if (socket->error != 0) return take_error(socket);

  Header header = first_header(socket);
  size_t size = sizeof header + header.size;
  ASSERT(size <= socket->received.size);
  const uint8_t *bytes = (uint8_t *)buffer_front(&socket->received) + sizeof header;
  envelope->is_truncated = header.size > transfer->left;
  if (!give_bytes(transfer, bytes, MIN(header.size, transfer->left))) return -EFAULT;
  envelope->has_address = true;
  envelope->address = header.source;
  envelope->route = header.route;
  detach(socket, envelope, size, transfer->flags & MSG_PEEK);
  if (!(transfer->flags & MSG_PEEK)) {
    buffer_drop(&socket->received, size);
    socket->bytes_read += size;
    socket->queued--;
    announce_room(socket);
  }
  return transfer->flags & MSG_TRUNC ? header.size : transfer->done;
}

long deliver_datagram(Socket *receiver, const Address *source, Transfer *transfer, Envelope *envelope) {
  Header header = {*source, envelope->route, transfer->left};
  header.route.arrived_at = now;
  // More small datagrams fit than in Linux, because a receiver does not run while another thread sends a burst.
  if (is_internet(receiver) && receiver->received.size >= receiver->options.receive_size) return header.size;
  memcpy(buffer_extend(&receiver->received, sizeof header), &header, sizeof header);
  if (!take_into_buffer(transfer, &receiver->received, header.size)) {
    receiver->received.size -= sizeof header;
    return -EFAULT;
  }
  receiver->queued++;
  attach(receiver, envelope, sizeof header + header.size);
  announce(&receiver->file, READABLE);
  return header.size;
}

// A program may expect the answer as soon as the call returns.
static long send_netlink(Socket *socket, Transfer *transfer) {
  size_t size = transfer->left, listing_size = socket->protocol == NETLINK_SOCK_DIAG ? size_of_listing() : 0;
  Values values = VALUES(socket->id, socket->local.port, socket->protocol, listing_size);
  Record *notice = add_notice(NOTICE_NETLINK, values, listing_size + size);
  if (listing_size > 0) list_sockets(notice->bytes);
  if (!take_bytes(transfer, notice->bytes + listing_size, size)) {
    cancel_notice(notice);
    return -EFAULT;
  }
  NOTIFY(NOTICE_FLUSH, 0);
  ask_simulator();
  return size;
}

static bool queues_errors(const Socket *socket) {
  return option_of(socket, IPPROTO_IP, IP_RECVERR) || option_of(socket, IPPROTO_IPV6, IPV6_RECVERR);
}

static bool hears_refusals(const Socket *socket) {
  return socket->state == CONNECTED || queues_errors(socket);
}

void refuse_datagram(Socket *sender) {
  if (!hears_refusals(sender)) return;
  sender->error = ECONNREFUSED;
  sender->has_queued_error = queues_errors(sender);
  announce(&sender->file, POLLERR);
}

static long send_packet(Socket *socket, const Address *to, Transfer *transfer, const Envelope *envelope) {
  size_t size = transfer->left;
  Address source = source_for(socket, to);
  if (envelope->route.local_ip != INADDR_ANY) source.ip = envelope->route.local_ip;
  if (to->ip == NAME_SERVER || (!is_loopback(to) && !is_loopback(&source))) {
    Values values = VALUES(socket->id, to->ip, to->port, hears_refusals(socket));
    if (!take_into_notice(transfer, NOTICE_SEND_TO, values, size)) return -EFAULT;
    flush_if_large();
    return size;
  }
  if (!is_own_ip(to->ip)) return -EINVAL;
  Socket *receiver = find_receiver(socket, &source, to);
  Envelope delivered = {.route = envelope->route};
  delivered.route.local_ip = to->ip;
  if (receiver != NULL) return deliver_datagram(receiver, &source, transfer, &delivered);
  refuse_datagram(socket);
  return size;
}

static long send_udp(Socket *socket, const Address *to, Transfer *transfer, const Envelope *envelope) {
  size_t size = transfer->left, segment_size = envelope->segment_size == 0 ? size : envelope->segment_size, sent = 0;
  if (size > (to->is_ipv6 ? MAX_UDP_SIZE_IN_IPV6 : MAX_UDP_SIZE)) return -EMSGSIZE;
  if (to->port == 0 || size > MAX_SEGMENTS * segment_size) return -EINVAL;
  if (transfer->flags & MSG_MORE) return missing("flags", MSG_MORE, EOPNOTSUPP);
  do {
    transfer->left = MIN(size - sent, segment_size);
    long result = send_packet(socket, to, transfer, envelope);
    if (result < 0) return result;
    sent += result;
    // The bytes of a segment that nobody took are still to be read, and the later segments would be lost too.
  } while (sent < size && transfer->done == sent);
  return size;
}

bool has_room_for_datagram(Socket *sender, Socket *receiver) {
  if (receiver == NULL) return true;
  size_t cost = receiver->received.size + receiver->queued * (MESSAGE_COST - sizeof(Header));
  if (cost < sender->options.send_size && (receiver->peer == sender || receiver->queued <= MAX_UNIX_QUEUE)) return true;
  await_room(sender, receiver);
  return false;
}

static long find_destination(Socket *socket, const Envelope *envelope, Socket **receiver) {
  if (socket->is_write_shut) return -EPIPE;
  if (envelope->has_address) return find_unix_receiver(socket, &envelope->address, receiver);
  if (socket->state != CONNECTED) return -ENOTCONN;
  *receiver = socket->peer;
  if (*receiver != NULL) return (*receiver)->state == CONNECTED && (*receiver)->peer != socket ? -EPERM : 0;
  socket->state = UNCONNECTED;
  return -ECONNREFUSED;
}

static long send_unix(Socket *socket, Transfer *transfer, Envelope *envelope) {
  Deadline deadline = deadline_of(socket->options.send_timeout);
  for (;;) {
    Socket *receiver;
    long error = find_destination(socket, envelope, &receiver);
    if (error < 0) return error;
    if (receiver->is_read_shut) return -EPIPE;
    if (has_room_for_datagram(socket, receiver)) {
      add_credentials(socket, receiver, envelope);
      return deliver_datagram(receiver, &socket->local, transfer, envelope);
    }
    error = await_file(&socket->file, transfer->flags, deadline);
    if (error < 0) return error;
  }
}

long write_datagram(Socket *socket, Transfer *transfer, Envelope *envelope) {
  if (!is_internet(socket) && transfer->left > socket->options.send_size - RESERVE) return -EMSGSIZE;
  long error = socket->error != 0 ? take_error(socket) : bind_if_needed(socket);
  if (error < 0) return error;
  if (socket->family == AF_NETLINK) return send_netlink(socket, transfer);
  if (socket->family == AF_UNIX) return send_unix(socket, transfer, envelope);
  if (!envelope->has_address && socket->state != CONNECTED) return -EDESTADDRREQ;
  if (socket->is_write_shut) return -EPIPE;
  return send_udp(socket, envelope->has_address ? &envelope->address : &socket->remote, transfer, envelope);
}
