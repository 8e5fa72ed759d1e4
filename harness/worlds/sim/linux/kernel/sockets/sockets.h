// TCP, UDP, Unix and netlink sockets. Traffic on loopback and Unix sockets stays in the kernel. All other traffic goes
// to the simulator's network. That has only IPv4, which an IPv6 socket reaches through mapped addresses.
#pragma once
#include "../files/files.h"
#include <netinet/in.h>
#include <sys/un.h>

// Linux's default.
#define RECEIVE_BUFFER_SIZE ((size_t)212992)
#define MAX_BACKLOG 4096U
#define MAX_OPTIONS 40

struct Address {
  uint32_t ip; // in host order
  uint16_t port;
  bool is_ipv6; // then INADDR_ANY stands for `::`, and INADDR_LOOPBACK for `::1`

  // Of a Unix socket. An abstract name has no inode.
  uint8_t name_size;
  char name[sizeof(((struct sockaddr_un *)0)->sun_path) + 1];
  ino_t inode;
};

typedef enum { UNCONNECTED, LISTENING, CONNECTING, CONNECTED, DISCONNECTED } SocketState;

typedef struct Socket {
  File file;
  int family, type;
  SocketState state;
  Address local, remote;
  bool is_bound;
  struct Socket *next_bound;

  int id; // its number on the simulator's network, or 0
  struct Socket *next_with_hash;
  struct Socket *peer; // the other end of a connection inside this machine

  Buffer received; // bytes, datagrams, or a listener's connections
  size_t bytes_read, bytes_sent;
  long sent_at, received_at; // of the last data, or when the connection began
  unsigned backlog;
  Rights *rights;
  int error;
  bool is_connect_unreported;
  bool is_read_shut, is_write_shut, has_peer_ended;
  bool is_send_buffer_full, is_receive_buffer_full;

  int options[MAX_OPTIONS];
  struct linger linger;
  long receive_timeout, send_timeout;
} Socket;

// socket.c
Socket *create_socket(int family, int type, int flags) __attribute__((returns_nonnull));
long use_socket(int descriptor, Socket **socket);
bool is_internet(const Socket *socket);
long take_error(Socket *socket);
Deadline deadline_of(long timeout);

// addresses.c
bool is_loopback(const Address *address);
long read_address(const Socket *socket, const void *from, socklen_t size, Address *address);
// Also finds the file of a Unix socket.
long read_destination(const Socket *socket, const void *from, socklen_t size, Address *address);
void write_address(const Socket *socket, const Address *address, void *to, socklen_t *size);
// The address that `destination` sees as that of the socket.
Address source_for(const Socket *socket, const Address *destination);

// binding.c
long bind_if_needed(Socket *socket);
void unbind(Socket *socket);
bool is_reachable_from_outside(const Socket *socket);
// The socket of this machine that gets what `sender` sends to the address.
Socket *find_receiver(const Socket *sender, const Address *address);

// connections.c
void join(Socket *one, Socket *other);
Socket *queue_connection(Socket *listener, const Address *local, const Address *remote);
void fail_connection(Socket *socket, int error);
void receive_end(Socket *socket);
void disconnect(Socket *socket);

// streams.c
long read_stream(Socket *socket, Transfer *transfer);
long write_stream(Socket *socket, Transfer *transfer);
bool has_room_to_send(const Socket *socket);
void update_receive_window(Socket *socket);

// datagrams.c
long read_datagram(Socket *socket, Transfer *transfer);
long write_datagram(Socket *socket, Transfer *transfer);
long deliver_datagram(Socket *receiver, const Address *source, Transfer *transfer);
size_t next_datagram_size(const Socket *socket);

// rights.c
long send_with_rights(Socket *socket, Transfer *transfer, const struct msghdr *message);
// Attaches the transfer's files, if any, to the last `size` bytes that the socket has received.
void queue_rights(Socket *receiver, Transfer *transfer, size_t size);
// One read ends with the bytes that carry files.
void limit_to_rights(const Socket *socket, Transfer *transfer);
void receive_rights(Socket *socket, struct msghdr *message, int flags);
// Closes the files whose bytes were read without recvmsg.
void drop_passed_rights(Socket *socket);
void drop_all_rights(Socket *socket);

// options.c
void set_default_options(Socket *socket);
int option_of(const Socket *socket, int level, int name);
void apply_keep_alive(const Socket *socket);

// tcp-info.c
void describe_tcp(const Socket *socket, void *to, socklen_t *size);

// network.c
void attach_to_network(Socket *socket);
void detach_from_network(Socket *socket, bool resets);
void handle_network_event(const Record *event);
