// Lists all sockets, for /proc/net and NETLINK_SOCK_DIAG. `network/listing.ts` reads the entries.
#include "sockets.h"

typedef struct {
  uint32_t ip, port, is_ipv6;
} End;

typedef struct {
  uint32_t family, type, state, inode, peer_inode;
  // A listener has its waiting connections and its backlog here.
  uint32_t unread, backlog;
  End local, remote;
  uint32_t name_size;
  char name[112];
} Entry;

// Linux knows a TCP socket only while it listens or has a connection, and a UDP socket once it has a port.
static bool is_listed(const Socket *socket) {
  if (!is_internet(socket)) return socket->family == AF_UNIX;
  return socket->type == SOCK_DGRAM ? socket->is_bound : tcp_state_of(socket) != STATE_CLOSE;
}

static End end_of(const Address *address) {
  return (End){address->ip, address->port, address->is_ipv6};
}

static uint32_t inode_of(const Socket *socket) {
  return socket == NULL || socket->is_unaccepted ? 0 : socket->file.number;
}

static Entry entry_of(const Socket *socket) {
  bool has_remote = socket->state == CONNECTED || socket->state == CONNECTING;
  Address local = local_address_of(socket);
  Entry entry = {
      .family = socket->family,
      .type = socket->type,
      .state = tcp_state_of(socket),
      .inode = inode_of(socket),
      .peer_inode = inode_of(socket->peer),
      .unread = socket->state == LISTENING ? socket->queued : socket->received.size,
      .backlog = socket->state == LISTENING ? socket->backlog : 0,
      .local = end_of(&local),
      .remote = has_remote ? end_of(&socket->remote) : (End){.is_ipv6 = true},
      .name_size = socket->local.name_size,
  };
  memcpy(entry.name, socket->local.name, entry.name_size);
  return entry;
}

size_t size_of_listing(void) {
  size_t size = 0;
  for (Socket *socket = LIST_FIRST(&all_sockets); socket != NULL; socket = LIST_NEXT(socket, in_all)) {
    if (is_listed(socket)) size += sizeof(Entry);
  }
  return size;
}

void list_sockets(void *to) {
  Entry *next = to;
  for (Socket *socket = LIST_FIRST(&all_sockets); socket != NULL; socket = LIST_NEXT(socket, in_all)) {
    if (is_listed(socket)) *next++ = entry_of(socket);
  }
}
