google_edgenetwork_interconnect_attachment: {access: grant}
google_edgenetwork_network: {access: none}
google_edgenetwork_subnet: {access: none}
